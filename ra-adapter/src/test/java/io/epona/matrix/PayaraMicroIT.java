package io.epona.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import io.epona.testing.ManualBlock;
import io.epona.testing.production.Login;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A web archive with a message-driven bean in Payara Micro, started with the commands of the manual. */
class PayaraMicroIT {
    private static final String JAVA_HOME = System.getProperty("java.home");

    @TempDir
    private Path directory;

    private ChildProcess startServer(SecureCluster cluster, Path log) throws IOException {
        new WildFlyInstaller(directory);
        Files.copy(Path.of(System.getProperty("epona.payaraMicro")), directory.resolve("payara-micro.jar"));
        ShrinkWrap.create(WebArchive.class)
                .addClass(ReplyBean.class)
                .as(ZipExporter.class)
                .exportTo(directory.resolve("shop.war").toFile());
        String commands = ManualBlock.readAll(Path.of("../docs/guide"), "servers.md").stream()
                .filter(block -> block.section().endsWith("#Payara Micro") && block.hasCommands())
                .findFirst()
                .orElseThrow()
                .text();
        // The server would listen on all interfaces.
        Files.writeString(
                directory.resolve("loopback.asadmin"),
                "set configs.config.server-config.network-config.network-listeners.network-listener.http-listener.address=127.0.0.1\n");
        String isolated =
                commands.replace("java -jar", "java " + InstalledServer.QUICK_JVM + " -Xmx600m -Djava.io.tmpdir=. -jar")
                        + " --prebootcommandfile loopback.asadmin --port " + Ports.next();
        ProcessBuilder builder = ChildProcess.withoutEponaVariables(new ProcessBuilder("sh", "-ec", isolated));
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        JAVA_HOME + "/bin:" + System.getenv("PATH"),
                        "EPONA_HOME",
                        directory.toString(),
                        "EPONA_URL",
                        cluster.uri() + "&connectTimeoutMs=20000",
                        "EPONA_USER",
                        Login.APPLICATION.user(),
                        "EPONA_PASSWORD",
                        Login.PASSWORD));
        return ChildProcess.start(builder.directory(directory.toFile()), log);
    }

    @Test
    void shouldDeployReplyAndLog() throws Exception {
        Path logs = Files.createDirectories(Path.of(System.getProperty("epona.server.logs"), "payara-micro"));
        try (SecureCluster cluster = new SecureCluster(directory, logs)) {
            cluster.startStoppedNodes();
            cluster.awaitLeader();
            try (ChildProcess server = startServer(cluster, logs.resolve("server.log"));
                    JMSContext context = cluster.connect(JMSContext.AUTO_ACKNOWLEDGE)) {
                String output = Eventually.await(
                        "the server's start",
                        () -> server.out().text(),
                        text -> text.contains(" ready in ") || !server.isAlive());
                assertFalse(output.contains("Exception while loading the app"), output);

                context.createProducer().send(context.createQueue("orders"), "order-1");

                JMSConsumer answers = context.createConsumer(context.createQueue("answers"));
                assertEquals("order-1", answers.receiveBody(String.class, Eventually.TIMEOUT_MS), output);
                Eventually.await(
                        "the adapter's log line",
                        () -> server.out().text(),
                        text -> text.contains("bean is connected"));
                assertFalse(server.out().text().contains(Login.PASSWORD), "the log has the password");
                for (Map<String, Object> connection : cluster.serverConnections()) {
                    assertTrue(
                            connection.get("name").toString().matches(".*shop.*|recovery|Jakarta EE server"),
                            connection::toString);
                }
            }
        }
    }
}
