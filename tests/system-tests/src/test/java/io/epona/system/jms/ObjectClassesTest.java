package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import java.io.Serializable;
import java.math.MathContext;
import java.net.URI;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Month;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.Stack;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Which objects a receiver accepts. */
class ObjectClassesTest extends JmsTest {
    /** A class that is not allowed by default. */
    record Order(String id) implements Serializable {}

    /** An enum that is not allowed by default. The constant with a body has a class of its own. */
    enum Status {
        OPEN,
        SHIPPED {}
    }

    private static final String PROPERTY = "io.epona.jms.objectClasses";

    private void send(Serializable object) {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            context.createProducer().send(context.createQueue("objects"), object);
        }
    }

    @Test
    void shouldRejectAClassThatIsNotAllowedAndNameItAndTheOption() throws Exception {
        send(new ArrayList<>(List.of(new Order("one"))));
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            Queue queue = context.createQueue("objects");
            JMSConsumer consumer = context.createConsumer(queue);
            ObjectMessage message = (ObjectMessage) consumer.receive(TIMEOUT_MS);

            MessageFormatException e = assertThrows(MessageFormatException.class, message::getObject);

            assertTrue(e.getMessage().contains(Order.class.getName()), e.getMessage());
            assertTrue(e.getMessage().contains("objectClasses"), e.getMessage());
            assertEquals("EPONA-5004", e.getErrorCode());
            assertThrows(MessageFormatException.class, () -> message.getBody(Serializable.class));
            assertFalse(message.isBodyAssignableTo(Serializable.class));
            message.acknowledge();
            assertNull(consumer.receiveNoWait());
        }
    }

    @Test
    void shouldAcceptWhatTheUriOrTheSystemPropertyAllows() throws Exception {
        String separator = uri().contains("?") ? "&" : "?";
        send(new Order("by uri"));
        try (JMSContext context = new EponaConnectionFactory(
                        uri() + separator + "objectClasses=com.acme.**,io.epona.system.jms.*")
                .createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("objects"));
            assertEquals(new Order("by uri"), consumer.receiveBody(Order.class, TIMEOUT_MS));
        }
        send(new Order("by property"));
        System.setProperty(PROPERTY, Order.class.getName());
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("objects"));
            assertEquals(new Order("by property"), consumer.receiveBody(Order.class, TIMEOUT_MS));
        } finally {
            System.clearProperty(PROPERTY);
        }
    }

    private Object receive(String options) throws Exception {
        try (JMSContext context =
                new EponaConnectionFactory(uri() + (uri().contains("?") ? "&" : "?") + options).createContext()) {
            return context.createConsumer(context.createQueue("objects"))
                    .receive(TIMEOUT_MS)
                    .getBody(Serializable.class);
        }
    }

    @Test
    void shouldAcceptThePlainValueTypesOfTheJdk() throws Exception {
        ArrayList<Object> values = new ArrayList<>(List.of(
                new Timestamp(1),
                new java.sql.Date(2),
                new Time(3),
                Calendar.getInstance(TimeZone.getTimeZone("Europe/Paris"), Locale.FRANCE),
                Calendar.getInstance(Locale.forLanguageTag("th-TH")),
                new SimpleTimeZone(0, "Z"),
                Locale.GERMANY,
                Currency.getInstance("EUR"),
                URI.create("urn:order:1"),
                MathContext.DECIMAL64,
                EnumSet.of(DayOfWeek.MONDAY),
                Month.MAY,
                ChronoUnit.DAYS,
                TimeUnit.SECONDS));
        send(values);
        send(new ArrayList<>(List.of(new AtomicBoolean(true), new AtomicInteger(1), new AtomicLong(2))));

        assertEquals(values, receive("prefetchMessages=0"));
        assertEquals("[true, 1, 2]", receive("prefetchMessages=0").toString());
    }

    @Test
    void shouldAcceptThreadSafeAndSortedCollections() throws Exception {
        ArrayList<Object> values = new ArrayList<>(List.of(
                new ConcurrentHashMap<>(Map.of("a", 1)),
                new CopyOnWriteArrayList<>(List.of("a")),
                Collections.synchronizedList(new ArrayList<>(List.of("a"))),
                Collections.synchronizedMap(Map.of("a", 1)),
                Collections.synchronizedSet(Set.of("a")),
                new Stack<>(),
                new TreeSet<String>(Comparator.naturalOrder())));
        send(values);

        assertEquals(values, receive("prefetchMessages=0"));
    }

    @Test
    void shouldAcceptTheEnumsOfAnAllowedPackage() throws Exception {
        ArrayList<Object> values = new ArrayList<>(
                List.of(Status.SHIPPED, EnumSet.allOf(Status.class), new EnumMap<>(Map.of(Status.OPEN, 1))));
        send(values);

        assertEquals(values, receive("objectClasses=io.epona.system.jms.*"));
    }

    @Test
    void shouldRejectAnEnumOfAnotherPackageAndAUrl() throws Exception {
        for (Serializable value : List.of(
                Status.OPEN,
                EnumSet.noneOf(Status.class),
                URI.create("file:/orders").toURL())) {
            send(value);

            assertThrows(MessageFormatException.class, () -> receive("objectClasses=com.acme.**"));
        }
    }

    @Test
    void shouldKeepARejectedBodyForTheNextCallInAnAutomaticMode() {
        send(new Order("refused"));
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("objects"));
            assertThrows(MessageFormatRuntimeException.class, () -> consumer.receiveBody(Order.class, TIMEOUT_MS));
            assertTrue(consumer.receiveNoWait() instanceof ObjectMessage);
        }
    }

    @Test
    void shouldRejectAFactoryWithAMalformedClassPattern() {
        IllegalArgumentException e = assertThrows(
                IllegalArgumentException.class, () -> new EponaConnectionFactory("epona://a?objectClasses=com..acme"));

        assertTrue(e.getMessage().startsWith("EPONA-1014"), e.getMessage());
    }
}
