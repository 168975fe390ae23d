package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No timer, pool or table of client or broker holds on to a closed connection. */
class ClosedConnectionMemoryTest extends JmsTest {
    private static final int CONNECTIONS = 20;

    /** Fewer than the connections: a field may hold the latest object of its kind, such as the last producer. */
    private static final int TOLERANCE = 4;

    private static final Pattern ROW =
            Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(io\\.epona\\.(?:jms|protocol\\.transport"
                    + "|broker\\.(?:transport|inbound|session))\\.\\w[\\w.]*(?:Connection|Session|Consumer|Socket|Link|Lifecycle"
                    + "|Handler|Buffer|Arena|Sender))\\b(?!\\$)");

    /** Runs a full collection, and counts the live objects that make up connections. */
    private static Map<String, Long> liveObjects() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {null},
                        new String[] {String[].class.getName()});
        Map<String, Long> counts = new TreeMap<>();
        ROW.matcher(histogram)
                .results()
                .forEach(row -> counts.merge(row.group(2), Long.valueOf(row.group(1)), Long::sum));
        assertNotNull(counts.get("io.epona.jms.link.ClientSession"), histogram);
        return counts;
    }

    private static void exchange(Connection connection, String name) throws JMSException {
        connection.start();
        Session session = connection.createSession();
        Queue queue = session.createQueue(name);
        session.createProducer(queue).send(session.createTextMessage("order"));
        assertNotNull(session.createConsumer(queue).receive(TIMEOUT_MS));
    }

    private static void exchangeOnNewConnections(String uri) throws JMSException {
        EponaConnectionFactory factory = new EponaConnectionFactory(uri);
        for (int i = 0; i < CONNECTIONS; i++) {
            try (Connection first = factory.createConnection()) {
                exchange(first, "first");
                try (Connection second = factory.createConnection()) {
                    exchange(second, "second");
                }
            }
        }
    }

    /** The open connection keeps the client's event loop running, and has a socket that the others cannot share. */
    @ParameterizedTest
    @ValueSource(strings = {"?connectionsPerSocket=1", "?connectionsPerSocket=2", "vm"})
    void shouldReleaseClosedConnectionsAtOnce(String kind) throws Exception {
        try (Connection open = new EponaConnectionFactory(uri() + "?connectionsPerSocket=1").createConnection()) {
            Session session = open.createSession();
            Map<String, Long> before = liveObjects();

            exchangeOnNewConnections(kind.equals("vm") ? vmUri() : uri() + kind);
            // A round trip through both event loops.
            session.createConsumer(session.createQueue("empty")).close();

            Map<String, Long> retained = liveObjects();
            retained.replaceAll((name, count) -> count - before.getOrDefault(name, 0L));
            retained.values().removeIf(count -> count <= TOLERANCE);
            assertEquals(Map.of(), retained);
        }
    }
}
