package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.logging.AsyncLogger;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The user lacks the permission {@code manage}. */
@Full
class ArtemisBalanceSystemTest extends OldBrokerBalanceTest {
    @Override
    OldBroker.Product product() {
        return OldBroker.Product.ARTEMIS;
    }

    @Test
    void shouldWarnAtTheStartOfAnAcceptorWithoutAmqp() throws Exception {
        Numbers.send(source(), "warned", 0, 1);
        Logger logger = (Logger) LoggerFactory.getLogger("io.epona.bridge.provider");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            Migrate.run(tlsOptions(), "--to", target.uri(), "--dry-run", "queue://warned")
                    .expect(0, "queue://warned");
            migrate("queue://warned").expect(0, "moved=1");
            AsyncLogger.flush();
        } finally {
            logger.detachAppender(log);
        }

        assertTrue(log.list.toString().contains("acceptor must serve AMQP"), log.list::toString);
        assertEquals(1, log.list.size(), log.list::toString);
    }

    @Test
    void shouldMoveAnAmqpDataSectionOnlyThroughAnAcceptorThatServesAmqp() throws Exception {
        Numbers.send(source(), "data", 0, 2);
        JmsConnectionFactory amqp =
                new JmsConnectionFactory(OldBroker.USER, OldBroker.PASSWORD, "amqps://127.0.0.1:" + old.tlsPort());
        amqp.setSslContext(LoopbackTls.clientContext());
        try (JMSContext context = amqp.createContext()) {
            context.createProducer().send(context.createQueue("data"), new byte[] {1});
        }

        Migrate coreOnly = migrate("queue://data");
        coreOnly.expect(4, "acceptor must serve AMQP");
        coreOnly.expect(4, "found=3 moved=2 parked=0 left=1");

        Migrate.run(tlsOptions(), "--to", target.uri(), "queue://data").expect(0, "found=1 moved=1 parked=0 left=0");
    }

    /** For the acceptor that serves all protocols. */
    private List<String> tlsOptions() throws Exception {
        List<String> options = new ArrayList<>(sourceOptions());
        options.set(
                options.indexOf("--from") + 1,
                Peer.url(old.tlsPort()) + "?sslEnabled=true&trustStorePath=" + LoopbackTls.keyStore()
                        + "&trustStorePassword=" + LoopbackTls.STORE_PASSWORD);
        return options;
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
