package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.arquillian.ClientMain;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.matrix.WildFlyInstaller;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The installer's errors, and the application client container. The Arquillian tests run in a server that it has set
 * up.
 */
class WildFlyInstallerIT {
    private static final String HOME = System.getProperty("epona.wildfly");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "--url, tcp://127.0.0.1:1, must begin with epona://",
        "--config, missing.xml, no such configuration",
        "--adapter, missing.rar, resource adapter not found",
        "--uri, epona://127.0.0.1:1, unknown option",
        "--appclient, missing, not a WildFly"
    })
    void shouldReportEachErrorInOneLine(String option, String value, String reason) throws Exception {
        WildFlyInstaller installer = new WildFlyInstaller(directory);

        String output = assertThrows(IOException.class, () -> installer.run(directory, HOME, option, value))
                .getMessage();

        assertTrue(output.contains(reason) && output.lines().count() == 1, output);
    }

    @Test
    void shouldConnectAnApplicationClientToTheGivenBroker() throws Exception {
        Path client = directory.resolve("client.jar");
        ShrinkWrap.create(JavaArchive.class)
                .addClass(ClientMain.class)
                .setManifest(new StringAsset("Main-Class: " + ClientMain.class.getName() + "\n"))
                .as(ZipExporter.class)
                .exportTo(client.toFile());
        Files.deleteIfExists(Path.of(HOME, "appclient", "configuration", "appclient-epona.xml"));
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            new WildFlyInstaller(directory).run(directory, "--appclient", "--url", broker.uri(), HOME);

            String log = runClient(client);

            assertEquals(
                    "committed",
                    context.createConsumer(context.createQueue("fromClient")).receiveBodyNoWait(String.class),
                    log);
        }
    }

    private String runClient(Path client) throws IOException, InterruptedException {
        Path log = directory.resolve("client.log");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(HOME, "bin", "appclient.sh").toString(),
                        "--appclient-config=appclient-epona.xml",
                        client.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        builder.start().waitFor();
        return Files.readString(log);
    }
}
