package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A target whose {@code duplicateIdKey} is in its configuration, and a user who may only send and receive. */
@Extended
class ReturningMessageTest {
    @Test
    void shouldParkOnlyTheMessageThatTheTargetWouldDrop(@TempDir Path directory) throws Exception {
        DestinationSettings.Rule rule = DestinationSettings.DEFAULT
                .with("orders", DestinationSettings.DEFAULT.policy("orders"))
                .rules()
                .get(0);
        try (EponaBroker home = EponaBroker.builder()
                        .dataDirectory(directory.resolve("home"))
                        .port(0)
                        .users(ProductionConditions.usersFile())
                        .rights(ProductionConditions.permissionsFile())
                        .destinations(DestinationSettings.DEFAULT.with(new DestinationSettings.Rule(
                                rule.pattern(),
                                rule.policy(),
                                rule.limits(),
                                rule.retention(),
                                rule.tracking(),
                                new DuplicateDetection(1_000, "orderId"))))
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
