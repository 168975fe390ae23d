package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import org.junit.jupiter.api.Test;

/** The user lacks the permission {@code manage}. */
@Extended
class ArtemisBalanceSystemTest extends OldBrokerBalanceTest {
    @Override
    OldBroker.Product product() {
        return OldBroker.Product.ARTEMIS;
    }

    @Test
    void shouldMoveASubscriptionForAUserWhoMayNotSeeTheTargetsSubscriptions() throws Exception {
        try (JMSContext context = source().createContext()) {
            context.createSharedDurableConsumer(context.createTopic("news"), "desk")
                    .close();
            context.createProducer().send(context.createTopic("news"), "0");
        }
        try (EponaBroker secured = EponaBroker.builder()
                        .dataDirectory(directory.resolve("secured"))
                        .journal(journal -> journal.segmentLength(1024 * 1024))
                        .port(0)
                        .users(ProductionConditions.usersFile())
                        .rights(ProductionConditions.permissionsFile())
                        .start();
                JMSContext context = new EponaConnectionFactory(secured.uri())
                        .createContext(Login.CONSUMER.user(), Login.PASSWORD)) {
            JMSConsumer subscriber = context.createSharedDurableConsumer(context.createTopic("news"), "desk");

            Migrate.run(
                            sourceOptions(),
                            "--to=" + secured.uri(),
                            "--to-user=" + Login.PRODUCER.user(),
                            "--to-password-file=" + ProductionConditions.passwordFile(),
                            "queue://news::desk=topic://news")
                    .expect(0, "balance: source=queue://news::desk found=1 moved=1 parked=0 left=0\n");

            assertEquals("0", subscriber.receiveBody(String.class, Await.TIMEOUT_MS));
        }
    }
}
