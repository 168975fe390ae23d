package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static io.epona.system.simulation.Scenario.KIB;
import static io.epona.system.simulation.Scenario.MIB;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.page.ScratchFile;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.link.Credentials;
import io.epona.journal.JournalConfig;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.system.simulation.gateway.ClientWire;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.SimulatedGateways;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Large bodies, scans of queues and large commits wait for a disk whose reads hang, and nobody else does. */
class ColdScanSimulationTest {
    private static final int COUNT = 200;
    private static final int CHUNK_CAPACITY = 8;
    private static final long HANG_MS = 5_000;
    private static final String URI = "epona://127.0.0.1:" + Scenario.port(0) + "?heartbeatMs=500&sendTimeoutMs=1000";
    private static final Queue COLD = new EponaQueue("cold");
    private static final Queue OTHER = new EponaQueue("other");

    private final Random random = new Random(Seeds.any());
    private final VirtualScheduler scheduler = new VirtualScheduler(random);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final NetworkPath path = new NetworkPath(scheduler, 100_000, MIB, NetworkPath.FAST_BYTES_PER_S);
    private final SimulatedProcess process = new SimulatedProcess(scheduler);
    private final SimulatedScratchFile pageFile = new SimulatedScratchFile();
    private int blockingPageReads;
    private SimulatedBroker broker;
    private EponaAdmin admin;
    private XAConnection connection;
    private Session session;

    @BeforeEach
    void startBroker() {
        CoreSettings settings = new CoreSettings(
                new Limits(64 * MIB, 2 * MIB, 4 * KIB, 1_000, Scenario.MESSAGE_SIZE_LIMIT),
                500,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Accounts.NONE.users(false),
                CoreSettings.XaSettings.DEFAULT,
                CoreSettings.MAX_HEARTBEAT_MS,
                ProductionConditions.HEAP_BUDGET,
                CoreSettings.REJECTION_LIMIT,
                new QueueMemorySettings(CHUNK_CAPACITY, KIB, CountingPageFile::new),
                100 * KIB);
        JournalConfig.Builder journal = JournalConfig.builder(Path.of("simulated"))
                .segmentLength(2 * MIB)
                .writeBufferLength(16 * KIB)
                .hotTailLength(64 * KIB)
                .readCacheLength(MIB / 4);
        broker = new SimulatedBroker(scheduler, network, Scenario.port(0), settings, journal, 0, false);
        broker.host(new SimulatedGateways(
                scheduler,
                network,
                new TreeMap<>(Map.of("stomp", GatewayProtocol.STOMP.port(0), "amqp", GatewayProtocol.AMQP.port(0))),
                ProductionConditions.HEAP_BUDGET,
                Scenario.MESSAGE_SIZE_LIMIT));
        broker.readers().delay(random.nextLong(), 3);
        broker.start();
    }

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @Test
    void shouldServeOtherSessionsWhileALargeBodyIsLoaded() {
        run(() -> {
            byte[] body = sendLarge();

            whileReadsHang(() -> assertArrayEquals(
                    body, session.createConsumer(COLD).receive().getBody(byte[].class)));
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldConfirmAGatewaysSendWhileALargeBodyIsLoaded(GatewayProtocol protocol) {
        run(() -> {
            byte[] body = sendLarge();
            ClientWire wire =
                    new ClientWire(network.connect(path, process, protocol.port(0)), scheduler, ClientWire.FOREVER_NS);
            ProtocolClient client = protocol.newClient(wire, random, false);
            client.open(null, 0);
            client.openSender(null);
            var deliveries = wire.newDeliveryQueue();
            List<String> errors = new ArrayList<>();
            var small = new ProtocolClient.Message("/queue/other", true, Map.of(), new byte[1]);
            client.send(small, errors::add);
            wire.await(() -> errors.size() == 1);

            broker.readers().hold(true);
            client.subscribe("/queue/cold", null, ProtocolClient.AckMode.INDIVIDUAL, 1);
            assertFalse(wire.await(() -> !deliveries.isEmpty(), VirtualScheduler.ms(HANG_MS)));
            client.send(small, errors::add);
            wire.await(() -> errors.size() == 2);
            broker.readers().hold(false);

            wire.await(() -> !deliveries.isEmpty());
            assertArrayEquals(body, deliveries.remove().body());
        });
    }

    @Test
    void shouldRedeliverALargeBodyWhoseSocketBrokeDuringItsRead() {
        run(() -> {
            byte[] body = sendLarge();
            broker.readers().hold(true);
            MessageConsumer consumer = session.createConsumer(COLD);
            assertEquals(null, consumer.receive(100));

            for (SimulatedSocket socket : network.socketsOf(process)) {
                socket.toClient().reset(0);
                socket.toBroker().reset(0);
            }
            pass(HANG_MS);
            broker.readers().hold(false);

            assertArrayEquals(body, consumer.receive().getBody(byte[].class));
        });
    }

    @Test
    void shouldMoveAColdBacklogInOrder() {
        run(() -> {
            admin.setQueueProperties("other", true, Map.of());
            fill(session.createProducer(COLD), null);

            whileReadsHang(() -> assertEquals(
                    COUNT,
                    admin.move("cold", "other", "", Long.MAX_VALUE, _ -> {}).count()));

            assertReceives(OTHER, 0, COUNT);
        });
    }

    @Test
    void shouldPurgeAColdBacklogBySelector() {
        run(() -> {
            fill(session.createProducer(COLD), null);

            whileReadsHang(() -> assertEquals(
                    150, admin.purge("cold", "n < 150", Long.MAX_VALUE, _ -> {}).count()));

            assertReceives(COLD, 150, COUNT);
        });
    }

    @Test
    void shouldListAndReleaseColdDelayedMessages() {
        run(() -> {
            MessageProducer producer = session.createProducer(COLD);
            producer.setDeliveryDelay(2 * HANG_MS);
            fill(producer, null);
            List<Map<String, Object>> rows = new ArrayList<>();

            whileReadsHang(() -> admin.delayed("cold").forEach(rows::add));

            assertEquals(COUNT, rows.size());
            assertEquals(COUNT, Set.copyOf(rows).size());
            pass(2 * HANG_MS);
            assertFewPagesBlocked();
            assertReceives(COLD, 0, COUNT);
        });
    }

    @Test
    void shouldDeliverOnlyLastValuesOfAColdBacklog() {
        run(() -> {
            fill(session.createProducer(COLD), "key");

            whileReadsHang(() -> {
                admin.setQueueProperties("cold", true, Map.of("lastValueKey", "key"));
                assertReceives(COLD, COUNT / 2, COUNT);
            });
        });
    }

    @Test
    void shouldFetchThePagesOfABacklogThatIsConsumed() {
        run(() -> {
            fill(session.createProducer(COLD), null);

            whileReadsHang(
                    () -> assertNotNull(session.createConsumer(COLD, "n > 198").receiveNoWait()));

            assertFewPagesBlocked();
            assertReceives(COLD, 0, COUNT - 1);
        });
    }

    @Test
    void shouldLoadALargeTransactionBeforeItsCommitWithoutASendTimeout() {
        run(() -> {
            Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
            fill(transacted.createProducer(COLD), "JMS_Epona_DuplicateId");

            whileReadsHang(transacted::commit);

            assertReceives(COLD, 0, COUNT / 2);
        });
    }

    @Test
    void shouldLoadALargeBranchBeforeItsCommit() {
        run(() -> {
            XASession branch = connection.createXASession();
            XAResource resource = branch.getXAResource();
            BranchXid xid = BranchXid.of(1, new byte[] {101}, new byte[] {7});
            assertDoesNotThrow(() -> {
                resource.start(xid, XAResource.TMNOFLAGS);
                fill(branch.createProducer(COLD), "JMS_Epona_DuplicateId");
                resource.end(xid, XAResource.TMSUCCESS);
                resource.prepare(xid);
            });

            whileReadsHang(() -> assertDoesNotThrow(() -> resource.commit(xid, false)));

            assertReceives(COLD, 0, COUNT / 2);
        });
    }

    private void run(Coroutine.Body script) {
        Coroutine thread = Coroutine.start(process, "client", () -> {
            SimulatedClientPlatform platform = new SimulatedClientPlatform(process, network, path);
            admin = SimulatedAdmins.connect(URI, Credentials.ANONYMOUS, platform);
            connection = new EponaXAConnectionFactory(URI)
                    .with(SimulatedRuntimes.on(platform))
                    .createXAConnection();
            connection.start();
            session = connection.createSession();
            script.run();
        });
        assertTrue(scheduler.runUntil(thread::isOver, TimeUnit.MINUTES.toNanos(5)), "client does not end");
    }

    /** The operation must wait for the reads, while another session of its connection and the heartbeats go on. */
    private void whileReadsHang(Coroutine.Body operation) throws JMSException {
        Session bystander = connection.createSession();
        Queue own = bystander.createQueue("bystander");
        MessageProducer producer = bystander.createProducer(own);
        MessageConsumer consumer = bystander.createConsumer(own);
        List<SimulatedSocket> sockets = network.socketsOf(process);
        broker.readers().hold(true);
        Coroutine waiting = Coroutine.start(process, "operation", operation);

        pass(HANG_MS);
        producer.send(bystander.createMessage());
        assertNotNull(consumer.receive(HANG_MS));
        assertFalse(waiting.isOver(), "operation has not waited for a reader thread");
        assertTrue(network.socketsOf(process).containsAll(sockets), "a socket was closed");

        broker.readers().hold(false);
        Coroutine.await(waiting::isOver);
    }

    /** The message's head stays in memory, but most of its body does not. */
    private byte[] sendLarge() throws JMSException {
        byte[] body = new byte[MIB];
        random.nextBytes(body);
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body);
        session.createProducer(COLD).send(message);
        // The journal keeps its last write buffer in memory, and that of a long record has up to an eighth to spare.
        session.createProducer(OTHER).send(session.createTextMessage("x".repeat(150 * KIB)));
        return body;
    }

    /** @param key a property whose values the second half of the messages repeats; null for none */
    private void fill(MessageProducer producer, String key) throws JMSException {
        for (int n = 0; n < COUNT; n++) {
            Message message = session.createTextMessage("x".repeat(2 * KIB));
            message.setIntProperty("n", n);
            if (key != null) {
                message.setStringProperty(key, "value " + n % (COUNT / 2));
            }
            producer.send(message);
        }
        pass(100);
        // The journal keeps its last write in memory, and all sends of a transaction may share one.
        session.createProducer(session.createQueue("later")).send(session.createTextMessage("x".repeat(20 * KIB)));
        pass(100);
    }

    private void assertReceives(Queue queue, int from, int to) throws JMSException {
        MessageConsumer consumer = session.createConsumer(queue);
        List<Integer> received = new ArrayList<>();
        for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
            received.add(message.getIntProperty("n"));
        }
        assertEquals(IntStream.range(from, to).boxed().toList(), received);
    }

    private void assertFewPagesBlocked() {
        assertTrue(pageFile.length() > 0, "nothing was paged out");
        assertTrue(blockingPageReads < COUNT / CHUNK_CAPACITY / 4, "reads=" + blockingPageReads);
    }

    private final class CountingPageFile implements ScratchFile {
        @Override
        public void read(long offset, ByteBuffer destination) throws IOException {
            blockingPageReads += broker.readers().mayBlock() ? 0 : 1;
            pageFile.read(offset, destination);
        }

        @Override
        public void write(long offset, ByteBuffer source) throws IOException {
            pageFile.write(offset, source);
        }

        @Override
        public void truncate(long length) {
            pageFile.truncate(length);
        }
    }
}
