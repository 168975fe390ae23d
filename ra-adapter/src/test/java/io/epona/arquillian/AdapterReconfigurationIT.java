package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.matrix.Eventually;
import io.epona.matrix.InstalledServer;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** GlassFish and Payara stop the deployed beans when the adapter's URL changes. */
@Full
class AdapterReconfigurationIT {
    private static final String WARNING = "bean gets no more messages";
    private static final String SETUP = """
            cp "$EPONA_HOME"/jakarta-ee/*.rar epona.rar
            cat >commands <<END
            create-resource-adapter-config --property url=unset epona
            set resources.resource-adapter-config.epona.property.url=epona://127.0.0.1:$PORT
            deploy --type rar --name epona epona.rar
            create-connector-connection-pool --raname epona --connectiondefinition jakarta.jms.ConnectionFactory pool
            set resources.connector-resource.jms/__defaultConnectionFactory.pool-name=pool
            deploy orders.jar
            stop-domain
            END
            bin/asadmin multimode --file commands
            """;
    private static final String CHANGE_URL =
            "bin/asadmin set resources.resource-adapter-config.epona.property.url=epona://localhost:$PORT";

    @TestFactory
    Stream<DynamicTest> shouldWarnOfAStoppedBeanAndResumeAfterARestart(@TempDir Path directory) {
        return DynamicTest.stream(
                Stream.of(InstalledServer.NAME).filter(name -> name.matches("glassfish.*|payara")),
                name -> name,
                name -> changeUrl(directory));
    }

    private static void changeUrl(Path directory) throws Exception {
        int port = Ports.next();
        Path logs = InstalledServer.emptyLogDirectory("reconfiguration");
        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(directory.resolve("broker"))
                        .port(port)
                        .start();
                InstalledServer server = new InstalledServer(directory, logs, Map.of("PORT", Integer.toString(port)));
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            server.export(ShrinkWrap.create(JavaArchive.class, "orders.jar")
                    .addClass(AnswerBean.class)
                    .addAsManifestResource(EmptyAsset.INSTANCE, "beans.xml")
                    .addAsResource("META-INF/glassfish-ejb-jar.xml"));
            server.setUp(SETUP);
            server.start();
            JMSConsumer answers = context.createConsumer(context.createQueue("answers"));
            context.createProducer().send(context.createQueue("orders"), "before");
            assertEquals("before", answers.receiveBody(String.class, Eventually.TIMEOUT_MS));

            server.run(CHANGE_URL);
            server.awaitOutput(0, WARNING);
            context.createProducer().send(context.createQueue("orders"), "after");
            assertEquals(2, server.output().split(WARNING).length, "one warning");
            server.kill();
            server.start();

            assertEquals("after", answers.receiveBody(String.class, Eventually.TIMEOUT_MS));
        }
    }
}
