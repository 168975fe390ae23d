package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.logging.AsyncLogger;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Other brokers' destination syntax and special properties, under each value of {@code foreignSyntax}. */
class ForeignSyntaxTest extends JmsTest {
    private static final List<Queue> QUEUES = Stream.of(
                    "queue://orders",
                    "queue:///ORDERS",
                    "orders?consumer.prefetchSize=1",
                    "orders::eu",
                    "orders,audit",
                    "orders.*",
                    "orders.>",
                    "Consumer.billing.VirtualTopic.orders",
                    "activemq.management")
            .<Queue>map(EponaQueue::new)
            .toList();
    private static final List<Topic> TOPICS = Stream.of(
                    "topic://prices", "prices?consumer.retroactive=true", "prices.>", "ActiveMQ.Advisory.Queue")
            .<Topic>map(EponaTopic::new)
            .toList();
    private static final List<Destination> DESTINATIONS =
            Stream.<Destination>concat(QUEUES.stream(), TOPICS.stream()).toList();
    private static final List<String> PROPERTIES = List.of(
            "AMQ_SCHEDULED_CRON", "AMQ_SCHEDULED_PERIOD", "AMQ_SCHEDULED_REPEAT", "_AMQ_GROUP_ID", "_AMQ_LVQ_NAME");

    private final Queue plain = new EponaQueue("plain");
    private final EponaRuntime runtime = new EponaRuntime();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.epona.jms.migration");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        AsyncLogger.flush();
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void close() throws JMSException {
        logger.detachAppender(lines);
        runtime.close();
    }

    private EponaConnectionFactory factory(String options) {
        return new EponaConnectionFactory(uri() + options).with(runtime);
    }

    private List<String> warnings() {
        AsyncLogger.flush();
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private void assertTakenLiterally(String options, List<Destination> destinations, List<String> properties)
            throws JMSException {
        try (JMSContext context = factory(options).createContext()) {
            for (Destination destination : destinations) {
                JMSConsumer consumer = context.createConsumer(destination);
                context.createProducer().send(destination, "x");
                assertEquals(destination, consumer.receive(TIMEOUT_MS).getJMSDestination());
            }
            JMSConsumer consumer = context.createConsumer(plain);
            for (String property : properties) {
                context.createProducer().setProperty(property, 3_600_000L).send(plain, "x");
                assertEquals(3_600_000L, consumer.receive(TIMEOUT_MS).getLongProperty(property));
            }
        }
    }

    @Test
    void shouldWarnOnceAboutEachAndTakeItLiterally() throws JMSException {
        assertTakenLiterally("?foreignSyntax=warn", DESTINATIONS, PROPERTIES);
        assertTakenLiterally("?foreignSyntax=warn", DESTINATIONS, PROPERTIES);

        List<String> subjects = Stream.concat(
                        DESTINATIONS.stream().map(each -> "destination=" + each),
                        PROPERTIES.stream().map(each -> "property=" + each))
                .toList();
        List<String> warnings = warnings();
        assertEquals(subjects.size(), warnings.size(), warnings::toString);
        for (int i = 0; i < subjects.size(); i++) {
            String warning = warnings.get(i);
            assertTrue(warning.contains(subjects.get(i) + " ") && warning.contains(" remedy=\""), warning);
        }
    }

    @Test
    void shouldStopWarningAfterAHundredNames() throws JMSException {
        Session session = factory("?foreignSyntax=warn").createConnection().createSession();

        for (int i = 0; i <= 100; i++) {
            session.createProducer(session.createQueue("orders," + i)).close();
        }

        assertEquals(100, warnings().size());
    }

    @Test
    void shouldBeSilentIfAllowed() throws JMSException {
        assertTakenLiterally("?foreignSyntax=allow", DESTINATIONS, PROPERTIES);

        assertEquals(List.of(), warnings());
    }

    @Test
    void shouldNotRejectSimilarNames() throws JMSException {
        List<Destination> similar = List.of(
                new EponaQueue("urn:shop:orders"),
                new EponaQueue("ready?"),
                new EponaQueue("a->b"),
                new EponaQueue("orders#1"),
                new EponaQueue("DLQ.prices.#"),
                new EponaQueue("EXPIRED.prices.*"),
                new EponaQueue("Consumer.complaints"),
                new EponaTopic("VirtualTopic.orders"));

        assertTakenLiterally("?foreignSyntax=reject", similar, List.of("_AMQ_ROUTING_TYPE"));
        factory("?foreignSyntax=reject").createContext().createConsumer(new EponaTopic("prices.#?from=end"));
    }

    private static void assertRejected(Executable use) {
        String text = assertThrows(InvalidDestinationException.class, use).getMessage();
        assertTrue(text.startsWith("EPONA-2001") && text.contains(" remedy=\""), text);
    }

    @Test
    void shouldRejectEveryUseOfSuchAName() throws JMSException {
        Connection connection = factory("").createConnection();
        Session session = connection.createSession();

        for (Destination destination : DESTINATIONS) {
            assertRejected(() -> session.createProducer(destination));
            assertRejected(() -> session.createProducer(null).send(destination, session.createMessage()));
            assertRejected(() -> session.createConsumer(destination));
            assertRejected(() -> connection.createConnectionConsumer(destination, null, () -> null, 1));
        }
        for (Queue queue : QUEUES) {
            assertRejected(() -> session.createBrowser(queue));
        }
        for (Topic topic : TOPICS) {
            assertRejected(() -> session.createSharedDurableConsumer(topic, "s"));
            assertRejected(() -> connection.createSharedConnectionConsumer(topic, "s", null, () -> null, 1));
        }
    }

    @Test
    void shouldRejectTheSendOfSuchAPropertyAndStoreNothing() throws JMSException {
        Connection connection = factory("").createConnection();
        connection.start();
        Session session = connection.createSession();

        for (String property : PROPERTIES) {
            Message own = session.createMessage();
            own.setLongProperty(property, 1);
            for (Message message : List.of(own, ForeignObjectFactory.of(Message.class, own))) {
                assertThrows(
                        MessageFormatException.class,
                        () -> session.createProducer(plain).send(message));
            }
        }

        assertNull(session.createConsumer(plain).receiveNoWait());
    }

    private static Message copy(JMSContext context, Message received) throws JMSException {
        Message copy = context.createTextMessage("copy");
        for (Enumeration<?> names = received.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            copy.setObjectProperty(name, received.getObjectProperty(name));
        }
        return copy;
    }

    @Test
    void shouldDropARepeatOfArtemisDuplicateIdInAReusedMessage() throws JMSException {
        JMSContext context = factory("").createContext();
        Message reused = context.createMessage();

        for (String id : List.of("a", "a", "b")) {
            reused.setStringProperty("_AMQ_DUPL_ID", id);
            context.createProducer().send(plain, reused);
        }

        JMSConsumer consumer = context.createConsumer(plain);
        assertEquals("a", consumer.receive(TIMEOUT_MS).getStringProperty("_AMQ_DUPL_ID"));
        assertEquals("b", consumer.receive(TIMEOUT_MS).getStringProperty("_AMQ_DUPL_ID"));
    }

    @Test
    void shouldKeepCopiesWhoseArtemisDuplicateIdIsKeptChangedOrRemoved() throws JMSException {
        JMSContext context = factory("").createContext();
        context.createProducer().setProperty("_AMQ_DUPL_ID", "a").send(plain, "whole");
        JMSConsumer consumer = context.createConsumer(plain);
        Message received = consumer.receive(TIMEOUT_MS);
        Queue parts = new EponaQueue("parts");
        JMSConsumer partConsumer = context.createConsumer(parts);

        context.createProducer().send(plain, copy(context, received));
        assertNotNull(consumer.receive(TIMEOUT_MS));
        for (String id : Arrays.asList("b", "c", null, null)) {
            context.createProducer().setProperty("_AMQ_DUPL_ID", id).send(parts, copy(context, received));
            assertNotNull(partConsumer.receive(TIMEOUT_MS), id);
        }
    }

    @ParameterizedTest
    @CsvSource({"AMQ_SCHEDULED_DELAY,3600000", "_AMQ_SCHED_DELIVERY,4102444800000"})
    void shouldDelayAMessageOnce(String property, long value) throws JMSException {
        JMSContext context = factory("").createContext();
        JMSConsumer consumer = context.createConsumer(plain);

        context.createProducer().setProperty(property, value).send(plain, "delayed");
        context.createProducer().setProperty(property, "1").send(plain, "due");

        Message received = consumer.receive(TIMEOUT_MS);
        assertEquals("due", received.getBody(String.class));
        assertFalse(received.propertyExists(property));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "soon", ""})
    void shouldRejectAnInvalidDelay(String value) {
        JMSProducer producer = factory("").createContext().createProducer().setProperty("AMQ_SCHEDULED_DELAY", value);

        assertThrows(MessageFormatRuntimeException.class, () -> producer.send(plain, "x"));
    }

    @Test
    void shouldRejectAnUnknownValueOfTheOption() {
        Exception failure = assertThrows(IllegalArgumentException.class, () -> factory("?foreignSyntax=fail"));

        assertTrue(failure.getMessage().contains("allowed=warn,reject,allow"), failure::getMessage);
    }

    @Test
    void shouldListThePropertiesInTheManual() throws Exception {
        String page = Files.readString(Path.of("../../docs/reference/foreign-syntax.md"));

        PROPERTIES.forEach(property -> assertTrue(page.contains("`" + property + "`"), property));
    }
}
