package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static io.epona.system.simulation.Scenario.KIB;
import static io.epona.system.simulation.Scenario.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.link.Credentials;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How much the broker reads from a cold queue for a reader that wants one message, and for one that wants all. */
class ReadAheadTest {
    private static final int COUNT = 4_000;
    private static final int LENGTH = 1_000;
    private static final int SMALL_READ = 64 * KIB;
    private static final String URI = "epona://127.0.0.1:" + Scenario.port(0);
    private static final Queue COLD = new EponaQueue("cold");

    private final VirtualScheduler scheduler = new VirtualScheduler(new Random(Seeds.any()));
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final NetworkPath path = new NetworkPath(scheduler, 100_000, MIB, NetworkPath.FAST_BYTES_PER_S);
    private final SimulatedProcess process = new SimulatedProcess(scheduler);
    private final SimulatedBroker broker = newBroker();
    private SimulatedClientPlatform platform;

    private SimulatedBroker newBroker() {
        CoreSettings settings = new CoreSettings(
                new Limits(64 * MIB, 2 * MIB, 64 * KIB, 1_000, Scenario.MESSAGE_SIZE_LIMIT),
                500,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Accounts.NONE.users(false),
                CoreSettings.XaSettings.DEFAULT,
                CoreSettings.MAX_HEARTBEAT_MS,
                ProductionConditions.HEAP_BUDGET,
                CoreSettings.REJECTION_LIMIT,
                new QueueMemorySettings(QueueEntryChunk.CAPACITY, MIB, SimulatedScratchFile::new),
                MIB);
        JournalConfig.Builder journal = JournalConfig.builder(Path.of("simulated"))
                .segmentLength(8 * MIB)
                .writeBufferLength(64 * KIB)
                .hotTailLength(0)
                .readCacheLength(16 * MIB);
        return new SimulatedBroker(scheduler, network, Scenario.port(0), settings, journal, 0, false);
    }

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @ParameterizedTest(name = "options {0} selector {1}")
    @CsvSource({"?prefetchMessages=0,", "?prefetchMessages=1,", "'',", "?prefetchMessages=0, JMSPriority = 4"})
    void shouldReadLittleForOneReceive(String options, String selector) {
        long length = bytesReadBy(COUNT, LENGTH, () -> receive(options, selector, 1));

        assertBetween(LENGTH, SMALL_READ, length);
    }

    @Test
    void shouldReadOnlyTheFirstOfSeveralLongMessages() {
        long length = bytesReadBy(50, 50_000, () -> receive("?prefetchMessages=0", null, 1));

        assertBetween(50_000, SMALL_READ, length);
    }

    @ParameterizedTest(name = "messages of {0} bytes")
    @ValueSource(ints = {100, LENGTH, 50_000})
    void shouldReadLittleForABrowsersFirstMessage(int messageLength) {
        long length = bytesReadBy(2 * MIB / Math.max(LENGTH, messageLength), messageLength, () -> {
            assertNotNull(browse().nextElement());
        });

        assertBetween(messageLength, SMALL_READ, length);
    }

    @Test
    void shouldReadLittleToMoveOneMessage() {
        long length = bytesReadBy(COUNT, LENGTH, () -> {
            EponaAdmin admin = SimulatedAdmins.connect(URI, Credentials.ANONYMOUS, platform);
            admin.createQueue("other");
            admin.move("cold", "other", "", 1, _ -> {});
            assertEquals(1, admin.queue("other").messages());
        });

        assertBetween(LENGTH, SMALL_READ, length);
    }

    @ParameterizedTest(name = "options {0}")
    @ValueSource(strings = {"", "?prefetchMessages=1"})
    void shouldReadADrainedQueueOnceAndInLongReads(String options) {
        assertReadOnceAndInLongReads(() -> receive(options, null, COUNT));
    }

    @Test
    void shouldReadABrowsedQueueOnceAndInLongReads() {
        assertReadOnceAndInLongReads(
                () -> assertEquals(COUNT, Collections.list(browse()).size()));
    }

    private void assertReadOnceAndInLongReads(Coroutine.Body reader) {
        long length = bytesReadBy(COUNT, LENGTH, reader);

        assertBetween(COUNT * LENGTH, COUNT * LENGTH * 5 / 4, length);
        assertBetween(1, length / SMALL_READ, broker.readers().readCount());
    }

    private static void assertBetween(long min, long max, long actual) {
        assertTrue(actual >= min && actual <= max, () -> "min=" + min + " max=" + max + " actual=" + actual);
    }

    /** Fills the queue, restarts the broker to empty its caches, and runs a reader. */
    private long bytesReadBy(int count, int length, Coroutine.Body reader) {
        broker.start();
        run(() -> {
            platform = new SimulatedClientPlatform(process, network, path);
            fill(count, length);
            broker.stop(SimulatedBroker.Stop.GRACEFUL);
            broker.start();
            pass(1_000);
        });
        long before = broker.readers().readBytes();
        run(() -> {
            reader.run();
            pass(1_000);
        });
        return broker.readers().readBytes() - before;
    }

    private void run(Coroutine.Body script) {
        Coroutine thread = Coroutine.start(process, "client", script);
        assertTrue(scheduler.runUntil(thread::isOver, TimeUnit.MINUTES.toNanos(5)), "client does not end");
    }

    private Connection connect(String options) throws JMSException {
        Connection connection = new EponaConnectionFactory(URI + options)
                .with(SimulatedRuntimes.on(platform))
                .createConnection();
        connection.start();
        return connection;
    }

    private void fill(int count, int length) throws JMSException {
        try (Connection connection = connect("")) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(COLD);
            for (int i = 1; i <= count; i++) {
                producer.send(session.createTextMessage("x".repeat(length)));
                if (i % 10 == 0 || i == count) {
                    session.commit();
                }
            }
        }
    }

    private void receive(String options, String selector, int count) throws JMSException {
        Session session = connect(options).createSession(Session.DUPS_OK_ACKNOWLEDGE);
        try (MessageConsumer consumer = session.createConsumer(COLD, selector)) {
            for (int i = 0; i < count; i++) {
                assertNotNull(consumer.receive(10_000));
            }
        }
    }

    private Enumeration<?> browse() throws JMSException {
        return connect("").createSession().createBrowser(COLD).getEnumeration();
    }
}
