package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Jdk;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.Stack;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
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
    void shouldAcceptViewsConcurrentCollectionsAndStringBuilders() throws Exception {
        TreeSet<String> set = new TreeSet<>(Set.of("a", "b"));
        TreeMap<String, Integer> map = new TreeMap<>(Map.of("a", 1, "b", 2));
        Set<String> keys = ConcurrentHashMap.newKeySet();
        keys.add("a");
        ArrayList<Object> values = new ArrayList<>(List.of(
                Collections.unmodifiableSortedSet(set),
                Collections.unmodifiableNavigableSet(set.descendingSet()),
                Collections.unmodifiableSortedMap(map.headMap("b")),
                Collections.unmodifiableNavigableMap(map),
                Collections.synchronizedNavigableSet(set),
                Collections.synchronizedNavigableMap(map),
                Collections.emptySortedSet(),
                Collections.emptySortedMap(),
                Collections.newSetFromMap(new ConcurrentHashMap<>()),
                Collections.asLifoQueue(new ConcurrentLinkedDeque<>(set)),
                Collections.nCopies(3, "a"),
                new TreeSet<>(String.CASE_INSENSITIVE_ORDER.reversed()),
                keys,
                new ConcurrentSkipListSet<>(set),
                new ConcurrentSkipListMap<>(map),
                new CopyOnWriteArraySet<>(set),
                new ConcurrentLinkedQueue<>(set),
                new LinkedBlockingQueue<>(set),
                new LinkedBlockingDeque<>(set),
                new ArrayBlockingQueue<>(5, true, set),
                new AtomicReference<>("a"),
                new StringBuilder("a"),
                new StringBuffer("b")));
        send(values);

        assertEquals(values.toString(), receive("prefetchMessages=0").toString());
    }

    @Test
    void shouldRejectCollectionsThatSharedReferencesNestDeeply() {
        List<Object> innermost = new ArrayList<>();
        ArrayList<Object> levels = new ArrayList<>(List.of(innermost));
        Set<Object> hashing = new HashSet<>();
        List<Object> outermost = new ArrayList<>();
        hashing.add(outermost);
        for (int level = 0; level < 60; level++) {
            levels.add(new ArrayList<>(List.of(levels.get(level), levels.get(level))));
        }
        outermost.add(levels.get(60));
        levels.add(hashing);
        send(levels);

        MessageFormatException e = assertThrows(MessageFormatException.class, () -> receive("prefetchMessages=0"));

        assertTrue(e.getMessage().contains("collections share too many references"), e.getMessage());
    }

    @Test
    void shouldAcceptSharedReferencesAndCyclesOfOrdinaryGraphs() throws Exception {
        List<Integer> shared = new ArrayList<>(Collections.nCopies(2_000, 7));
        ArrayList<Object> rows = new ArrayList<>();
        for (int row = 0; row < 2_000; row++) {
            rows.add(new HashMap<>(Map.of("row", row, "shared", shared)));
        }
        rows.add(Collections.unmodifiableList(rows));
        send(rows);

        List<?> received = (List<?>) receive("prefetchMessages=0");

        assertEquals(rows.subList(0, 2_000), received.subList(0, 2_000));
    }

    @Test
    void shouldRefuseEveryObjectOnRequest() {
        send("text");

        MessageFormatException e = assertThrows(MessageFormatException.class, () -> receive("objectClasses=**,!*"));

        assertEquals("EPONA-5004", e.getErrorCode());
    }

    @Test
    @Extended
    void shouldApplyTheFilterOfTheJvmToo() throws Exception {
        send(new ArrayList<>(List.of("allowed")));
        send(new TreeSet<>(Set.of("denied by the JVM")));
        send(new Order("denied by Epona"));
        List<String> options = new ArrayList<>(Jdk.jitOptions());
        options.add("-Djdk.serialFilter=!java.util.TreeSet;io.epona.**");

        try (CliProcess receiver = CliProcess.startJvm(options, Receiver.class.getName(), uri())) {
            receiver.awaitLine("[[allowed], EPONA-5004, EPONA-5004]");
        }
    }

    /** Prints what it can read of three messages. */
    static final class Receiver {
        public static void main(String[] uris) throws JMSException {
            List<Object> results = new ArrayList<>();
            try (JMSContext context = new EponaConnectionFactory(uris[0]).createContext()) {
                JMSConsumer consumer = context.createConsumer(context.createQueue("objects"));
                while (results.size() < 3) {
                    try {
                        results.add(consumer.receive().getBody(Serializable.class));
                    } catch (MessageFormatException e) {
                        results.add(e.getErrorCode());
                    }
                }
            }
            System.out.println(results);
        }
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
