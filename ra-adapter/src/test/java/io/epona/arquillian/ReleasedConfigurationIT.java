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

/**
 * The configurations in the previous build's manual work with this adapter. They are in {@code resources/released},
 * without the sample's database. That for WildFly is the demo's, which {@code WildFlyIT} runs.
 */
@Full
class ReleasedConfigurationIT {
    private static final String LIBERTY = """
            mkdir usr/servers/shop/apps
            mv orders.jar usr/servers/shop/apps
            cp "$EPONA_HOME"/jakarta-ee/*.rar usr/servers/shop/epona.rar
            sed "s/7667/$PORT/" "$RELEASED/liberty.xml" >usr/servers/shop/server.xml
            """;
    private static final String GLASSFISH = """
            cp "$EPONA_HOME"/jakarta-ee/*.rar epona.rar
            sed "s/7667/$PORT/" "$RELEASED/glassfish.asadmin" >commands
            echo stop-domain >>commands
            bin/asadmin multimode --file commands
            """;
    private static final String WILDFLY_26 = """
            mv orders.jar standalone/deployments
            cp "$EPONA_HOME"/javax/*.rar standalone/deployments/epona.rar
            sed "s/7667/$PORT/" "$RELEASED/wildfly26.cli" >commands
            bin/jboss-cli.sh --file=commands
            """;

    /** There is no test for WildFly, or for TomEE, which that manual did not describe. */
    @TestFactory
    Stream<DynamicTest> shouldDeliverAndSend(@TempDir Path directory) {
        String setup = switch (InstalledServer.NAME) {
            case "liberty" -> LIBERTY;
            case "glassfish7", "glassfish8", "payara" -> GLASSFISH;
            case "wildfly26" -> WILDFLY_26;
            default -> null;
        };
        return DynamicTest.stream(
                Stream.ofNullable(setup), script -> InstalledServer.NAME, script -> assertAnswers(directory, script));
    }

    private static void assertAnswers(Path directory, String setup) throws Exception {
        int port = Ports.next();
        Path released = Path.of("src/test/resources/released").toAbsolutePath();
        Map<String, String> variables = Map.of("PORT", Integer.toString(port), "RELEASED", released.toString());
        Path logs = InstalledServer.emptyLogDirectory("released");
        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(directory.resolve("broker"))
                        .port(port)
                        .start();
                InstalledServer server = new InstalledServer(directory, logs, variables);
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            server.export(ShrinkWrap.create(JavaArchive.class, "orders.jar")
                    .addClass(AnswerBean.class)
                    .addAsManifestResource(EmptyAsset.INSTANCE, "beans.xml")
                    .addAsResource("META-INF/glassfish-ejb-jar.xml"));
            server.setUp(setup);
            server.start();

            context.createProducer().send(context.createQueue("orders"), "a horse");

            JMSConsumer answers = context.createConsumer(context.createQueue("answers"));
            assertEquals("a horse", answers.receiveBody(String.class, Eventually.TIMEOUT_MS));
        }
    }
}
