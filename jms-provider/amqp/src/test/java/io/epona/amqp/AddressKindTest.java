package io.epona.amqp;

import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.broker.EponaBroker;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Addresses without a kind, other brokers' syntax, and the capability {@code auto-delete}. */
class AddressKindTest {
    private static final long WAIT_MS = 30_000;
    private static final int OUT = 0;
    private static final int IN = 1;

    private final Logger log = (Logger) LoggerFactory.getLogger("io.epona.broker.destination.AddressResolver");
    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
        }
    };

    private EponaBroker broker;
    private EponaAdmin admin;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        appender.start();
        log.addAppender(appender);
        broker = TestBrokers.builder().inMemory().start();
        admin = EponaAdmin.connect(broker.uri(), Login.OPERATOR.user(), Login.PASSWORD);
        client = RawClient.open(broker.amqpPort());
    }

    @AfterEach
    void stop() {
        client.close();
        admin.close();
        broker.close();
        log.detachAppender(appender);
    }

    private void assertWarning(String text) throws InterruptedException {
        String warning = warnings.poll(WAIT_MS, TimeUnit.MILLISECONDS);
        assertNotNull(warning, text);
        assertTrue(warning.contains(text) && warning.contains("user=application"), warning);
    }

    private DeliveryState publish() throws IOException {
        return client.send(client.transfer(OUT), new Properties().setTo("prices"), new AmqpValue<>("price"));
    }

    /** @param target null for the anonymous relay */
    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "prices")
    void shouldStopALinkFromMissingATopicUntilItsKindIsSet(String target) throws Exception {
        client.attach(sender(OUT, target));
        assertInstanceOf(Accepted.class, publish());

        client.attach(receiver(IN, "topic://prices"));
        assertInstanceOf(Rejected.class, publish());
        assertWarning("address is ambiguous");

        admin.setTopicProperties("prices", false, Map.of("kind", "topic"));
        assertInstanceOf(Accepted.class, publish());
        assertNotNull(client.receive(IN));
        assertEquals(1, admin.queue("prices").messages());
    }

    @Test
    void shouldPublishToATopicThatIsSubscribedToAfterTheLinkIsAttached() throws Exception {
        client.attach(sender(OUT, "prices"));
        client.attach(receiver(IN, "topic://prices"));

        assertInstanceOf(Accepted.class, publish());

        assertNotNull(client.receive(IN));
    }

    @Test
    void shouldWarnOnceOfEachNameInAnotherBrokersSyntax() throws Exception {
        for (String name : List.of("orders::billing", "/exchanges/orders/eu")) {
            admin.setQueueProperties(name, true, Map.of("foreignSyntax", "warn"));
        }
        client.attach(sender(OUT, "orders::billing"));
        client.sendText(OUT, "taken literally");
        client.attach(receiver(IN, "/exchanges/orders/eu"));

        assertWarning("queue://orders::billing syntax=\"a fully qualified queue name\"");
        assertWarning("queue:///exchanges/orders/eu syntax=\"a RabbitMQ address\"");
    }

    @Test
    void shouldDeleteTheQueueOfAnAutoDeleteSource() throws Exception {
        Source source = new Source().setAddress("session").setCapabilities(Symbol.valueOf("auto-delete"));
        client.attach(receiver(IN, "session").setSource(source));
        assertNotNull(admin.queue("session"));

        client.detach(IN, true);

        awaitDeletion("session");
    }

    @Test
    void shouldKeepAQueueWhoseDeletionWouldTurnItsNameIntoATopic() throws Exception {
        admin.setQueueProperties("prices", true, Map.of("autoDeleteAfterMs", "1000"));
        admin.createTopic("prices");
        client.attach(sender(OUT, "prices"));
        admin.setQueueProperties("marker", true, Map.of("autoDeleteAfterMs", "1500"));
        awaitDeletion("marker");

        assertInstanceOf(Accepted.class, publish());

        assertNotNull(admin.queue("prices"), "message went to the topic, which has dropped it");
        assertEquals(1, admin.queue("prices").messages());
    }

    private void awaitDeletion(String queue) throws JMSException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        while (admin.queue(queue) != null) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "queue is not deleted");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
