package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSContext;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Targets whose duplicate detection is in their configuration, where no property of the queue shows it. */
@Full
class ReturningMessageTest {
    @Test
    void shouldParkOnlyTheMessageThatTheTargetWouldDrop(@TempDir Path directory) throws Exception {
        try (EponaBroker home = EponaBroker.builder()
                        .dataDirectory(directory.resolve("home"))
                        .port(0)
                        .users(ProductionConditions.usersFile())
                        .rights(ProductionConditions.permissionsFile())
                        .destinations(orders(new DuplicateDetection(1_000, "orderId")))
                        .start();
                EponaBroker away = EponaBroker.builder()
                        .dataDirectory(directory.resolve("away"))
                        .port(0)
                        .start()) {
            try (JMSContext context =
                    new EponaConnectionFactory(home.uri()).createContext(Login.APPLICATION.user(), Login.PASSWORD)) {
                context.createProducer().setProperty("orderId", 7).send(context.createQueue("orders"), "with an id");
                context.createProducer().send(context.createQueue("orders"), "without");
            }
            Migrate.run(options("from", home), "--to", away.uri(), "queue://orders")
                    .expect(0, "moved=2 parked=0");

            Migrate.run(options("to", home), "--from", away.uri(), "queue://orders")
                    .expect(4, "moved=1 parked=1 left=0");

            try (JMSContext context = new EponaConnectionFactory(away.uri()).createContext()) {
                assertEquals(
                        "with an id",
                        context.createConsumer(context.createQueue("PARKED.orders"))
                                .receiveBody(String.class, Await.TIMEOUT_MS));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1000,orderId,duplicateIdKey=orderId", "1,JMS_Epona_DuplicateId,duplicateWindow=1"})
    void shouldRefuseATargetWhoseConfigurationWouldMissRepeats(
            int window, String key, String reason, @TempDir Path directory) throws Exception {
        try (EponaBroker source = broker(directory.resolve("source"), DuplicateDetection.DEFAULT);
                EponaBroker target = broker(directory.resolve("target"), new DuplicateDetection(window, key))) {
            Numbers.send(new EponaConnectionFactory(source.uri()), "orders", 0, 1);

            List<String> foreignSource = asForeignSource(source);

            Migrate.run(foreignSource, "--to", target.uri(), "queue://orders").expect(1, reason);

            Numbers.assertReceived(new EponaConnectionFactory(source.uri()), "orders", 1, () -> "left in the source");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"divert queue://orders", "divert queue://step"})
    void shouldParkAMessageThatReturnsToTheTargetOfARoute(String route, @TempDir Path directory) throws Exception {
        try (EponaBroker home = broker(directory.resolve("home"), new DuplicateDetection(1_000, "orderId"));
                EponaBroker away = broker(directory.resolve("away"), DuplicateDetection.DEFAULT);
                EponaAdmin admin = EponaAdmin.connect(home.uri())) {
            admin.setQueueProperties("step", true, Map.of("route.next", "divert queue://orders"));
            admin.setQueueProperties("incoming", true, Map.of("route.next", route));
            List<String> inwards = List.of("--from", away.uri(), "--to", home.uri());
            sendOrder(away, "orders");
            Migrate.run(inwards, "queue://orders=queue://incoming").expect(0, "moved=1");
            Migrate.run(List.of("--from", home.uri(), "--to", away.uri()), "--guarantee=xa", "queue://orders")
                    .expect(0, "moved=1");

            Migrate.run(inwards, "queue://orders=queue://incoming").expect(4, "moved=0 parked=1");
        }
    }

    @Test
    void shouldParkADeadLetterThatReturnsToItsOrigin(@TempDir Path directory) throws Exception {
        try (EponaBroker home = broker(directory, new DuplicateDetection(1_000, "orderId"));
                EponaAdmin admin = EponaAdmin.connect(home.uri())) {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1"));
            sendOrder(home, "orders");
            try (JMSContext context =
                    new EponaConnectionFactory(home.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
                context.createConsumer(context.createQueue("orders")).receive(Await.TIMEOUT_MS);
                context.rollback();
            }

            Migrate.run(List.of("--from", home.uri(), "--to", home.uri()), "queue://DLQ.orders=queue://orders")
                    .expect(4, "moved=0 parked=1");
        }
    }

    @ParameterizedTest
    @CsvSource({"divert,1,duplicateIdKey=orderId", "copy,0,moved=1"})
    void shouldRefuseDuplicateIdsOnlyIfARouteDivertsThemToATargetThatWouldMissRepeats(
            String action, int exitCode, String text, @TempDir Path directory) throws Exception {
        try (EponaBroker source = broker(directory.resolve("source"), DuplicateDetection.DEFAULT);
                EponaBroker target = broker(directory.resolve("target"), new DuplicateDetection(1_000, "orderId"));
                EponaAdmin admin = EponaAdmin.connect(target.uri())) {
            admin.setQueueProperties("incoming", true, Map.of("route.next", action + " queue://orders"));
            sendOrder(source, "incoming");

            Migrate.run(asForeignSource(source), "--to", target.uri(), "queue://incoming")
                    .expect(exitCode, text);
        }
    }

    private static void sendOrder(EponaBroker broker, String queue) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer().setProperty("orderId", 7).send(context.createQueue(queue), "order");
        }
    }

    private static List<String> asForeignSource(EponaBroker broker) {
        return List.of(
                "--from=amqp://127.0.0.1:" + broker.amqpPort(),
                "--from-factory=org.apache.qpid.jms.JmsConnectionFactory",
                "--from-classpath=" + String.join(File.pathSeparator, Peer.CLASSIC.classPath()));
    }

    private static EponaBroker broker(Path directory, DuplicateDetection detection) throws Exception {
        return EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .amqpPort(0)
                .destinations(orders(detection))
                .start();
    }

    private static DestinationSettings orders(DuplicateDetection detection) {
        DestinationSettings.Rule rule = DestinationSettings.DEFAULT
                .with("orders", DestinationSettings.DEFAULT.policy("orders"))
                .rules()
                .getFirst();
        return DestinationSettings.DEFAULT.with(new DestinationSettings.Rule(
                rule.pattern(), rule.policy(), rule.limits(), rule.retention(), rule.tracking(), detection));
    }

    private static List<String> options(String side, EponaBroker broker) {
        return List.of(
                "--" + side,
                broker.uri(),
                "--" + side + "-user",
                Login.APPLICATION.user(),
                "--" + side + "-password-file",
                ProductionConditions.passwordFile().toString());
    }
}
