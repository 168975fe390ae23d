package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Paused;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.Credentials;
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
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Two brokers on a simulated clock and network, of which the first has a queue with an acknowledgement timeout. */
public final class DeliveryFixture implements AutoCloseable {
    public static final String QUEUE = "orders";
    public static final long TIMEOUT_MS = 10_000;
    /** The manual promises the timeout by then. */
    public static final long LATEST_MS = TIMEOUT_MS * 3 / 2;

    private final Random random;
    private final VirtualScheduler scheduler;
    private final SimulatedNetwork network;
    private final NetworkPath path;
    private final SimulatedProcess process;
    private final Scenario scenario;
    private final List<SimulatedBroker> brokers = new ArrayList<>();
    private final SimulatedGateways gateways;
    private EponaAdmin admin;
    private Session sending;
    private int recallCount;

    /** An AMQP or STOMP connection to the first broker. */
    public record GatewayClient(ProtocolClient client, ClientWire wire) {}

    public DeliveryFixture() {
        this(Seeds.any());
    }

    public DeliveryFixture(long seed) {
        this(seed, false);
    }

    public DeliveryFixture(long seed, boolean isCluster) {
        this(seed, isCluster, 5_000);
    }

    public DeliveryFixture(long seed, boolean isCluster, int graceMs) {
        Set<Feature> features = isCluster ? Set.of(Feature.NO_LOGINS, Feature.CLUSTER) : Set.of(Feature.NO_LOGINS);
        scenario = new Scenario(features, Set.of(), Durability.FSYNC, 30_000, graceMs, 0);
        random = new Random(seed);
        scheduler = new VirtualScheduler(random);
        network = new SimulatedNetwork(scheduler);
        path = new NetworkPath(scheduler, 1_000_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S);
        process = new SimulatedProcess(scheduler);
        network.onRecall(() -> recallCount++);
        for (int shard = 0; shard < 2; shard++) {
            brokers.add(new SimulatedBroker(
                    scheduler,
                    network,
                    Scenario.port(shard),
                    scenario.drawCoreSettings(random),
                    scenario.drawJournalConfig(random),
                    0,
                    isCluster));
        }
        gateways = new SimulatedGateways(
                scheduler,
                network,
                new TreeMap<>(Map.of("stomp", GatewayProtocol.STOMP.port(0), "amqp", GatewayProtocol.AMQP.port(0))),
                ProductionConditions.HEAP_BUDGET,
                Scenario.MESSAGE_SIZE_LIMIT);
        broker().host(gateways);
        brokers.forEach(SimulatedBroker::start);
    }

    public void run(Coroutine.Body script) {
        Coroutine thread = Coroutine.start(process, "client", () -> {
            admin = SimulatedAdmins.connect(scenario.uri(0, ""), Credentials.ANONYMOUS, newPlatform());
            set(QUEUE, "ackTimeoutMs", TIMEOUT_MS);
            script.run();
        });
        assertTrue(scheduler.runUntil(thread::isOver, TimeUnit.HOURS.toNanos(2)), "client does not end");
    }

    @Override
    public void close() {
        scheduler.close();
    }

    public SimulatedBroker broker() {
        return brokers.getFirst();
    }

    public SimulatedGateways gateways() {
        return gateways;
    }

    public EponaAdmin admin() {
        return admin;
    }

    public void stopSecondBroker() {
        brokers.get(1).stop(SimulatedBroker.Stop.KILL);
    }

    public String secondAddress() {
        return scenario.address(1);
    }

    public List<SimulatedSocket> sockets() {
        return network.socketsOf(process);
    }

    private SimulatedClientPlatform newPlatform() {
        return new SimulatedClientPlatform(process, network, path);
    }

    public static void pass(long durationMs) {
        Coroutine.delay(VirtualScheduler.ms(durationMs));
    }

    /** Restarts the broker with {@code amqp.detachOnAckTimeout}. */
    void detachOnAckTimeout() {
        gateways.setDetachOnAckTimeout(true);
        restartBroker();
    }

    public void restartBroker() {
        restartBroker(500);
        pass(500);
    }

    /** Kills the broker, and returns at once. */
    void restartBroker(long downMs) {
        broker().stop(SimulatedBroker.Stop.KILL);
        scheduler.after(VirtualScheduler.ms(downMs), broker()::start);
    }

    public void set(String queue, String key, Object value) throws JMSException {
        admin.setQueueProperties(queue, true, Map.of(key, value.toString()));
    }

    /** Blocks the sends to a queue for a while, and returns at once. */
    public void pauseProducers(String queue, long durationMs) throws JMSException {
        admin.pauseQueue(queue, Paused.SENDERS, "test");
        Coroutine.start(process, "operator", () -> {
            pass(durationMs);
            admin.resumeQueue(queue);
        });
    }

    /** Returns a column of a destination's row. */
    public long count(String destination, String column) throws JMSException {
        long[] value = {-1};
        admin.forEachRow("destinations", destination, row -> value[0] = (Long) row.get(column));
        return value[0];
    }

    public long timeouts() throws JMSException {
        return count("queue://" + QUEUE, "ackTimeouts");
    }

    public Session session(int mode, String options) throws JMSException {
        return connection(process, options).createSession(mode);
    }

    /** Returns a started connection. */
    public Connection connection(SimulatedProcess owner, String options) throws JMSException {
        return connectTo(owner, scenario.uri(0, options));
    }

    public Connection connectTo(String uri) throws JMSException {
        return connectTo(process, uri);
    }

    private Connection connectTo(SimulatedProcess owner, String uri) throws JMSException {
        Connection connection = new EponaConnectionFactory(uri)
                .with(SimulatedRuntimes.on(new SimulatedClientPlatform(owner, network, path)))
                .createConnection();
        connection.start();
        return connection;
    }

    /** The process of the test's script. */
    public SimulatedProcess process() {
        return process;
    }

    public VirtualScheduler scheduler() {
        return scheduler;
    }

    public SimulatedNetwork network() {
        return network;
    }

    /** Cuts a process off from the first broker, which notices that at once. Returns without waiting. */
    public void cutOff(SimulatedProcess client, long durationMs) {
        network.setSilent(Scenario.port(0), true);
        scheduler.after(VirtualScheduler.ms(durationMs), () -> network.setSilent(Scenario.port(0), false));
        for (SimulatedSocket socket : network.socketsOf(client)) {
            socket.toClient().breakOff();
            scheduler.after(
                    VirtualScheduler.ms(durationMs), () -> socket.toClient().reset(0));
            socket.toBroker().reset(0);
        }
    }

    public void slowDown(long bytesPerS) {
        path.slowDown(bytesPerS, TimeUnit.HOURS.toNanos(1));
    }

    /** How often a consumer has returned what it had prefetched. */
    public int recallCount() {
        return recallCount;
    }

    /** Its connections share a runtime, as those of a real process do. */
    public EponaConnectionFactory factory() {
        return factoryOf(scenario.uri(0, ""));
    }

    public EponaConnectionFactory factoryOf(String uri) {
        return new EponaConnectionFactory(uri).with(SimulatedRuntimes.on(newPlatform()));
    }

    public JMSContext context(int mode) {
        return new EponaConnectionFactory(scenario.uri(0, "&objectClasses=io.epona.system.**"))
                .with(SimulatedRuntimes.on(newPlatform()))
                .createContext(mode);
    }

    public XASession xaSession() throws JMSException {
        return xaConnection("").createXASession();
    }

    /** Returns a started connection. */
    public XAConnection xaConnection(String options) throws JMSException {
        return xaConnection(process, options);
    }

    public XAConnection xaConnection(SimulatedProcess owner, String options) throws JMSException {
        return xaConnectionTo(owner, scenario.uri(0, options));
    }

    public XAConnection xaConnectionTo(String uri) throws JMSException {
        return xaConnectionTo(process, uri);
    }

    private XAConnection xaConnectionTo(SimulatedProcess owner, String uri) throws JMSException {
        XAConnection connection = new EponaXAConnectionFactory(uri)
                .with(SimulatedRuntimes.on(new SimulatedClientPlatform(owner, network, path)))
                .createXAConnection();
        connection.start();
        return connection;
    }

    public GatewayClient connect(GatewayProtocol protocol) throws IOException {
        ClientWire wire = new ClientWire(
                network.connect(path, process, protocol.port(0) + broker().port() - Scenario.port(0)),
                scheduler,
                ClientWire.FOREVER_NS);
        ProtocolClient client = protocol.newClient(wire, random, false);
        client.open(null, 0);
        return new GatewayClient(client, wire);
    }

    /** Sends the texts 0, 1, 2 and so on, in one group. */
    public void fill(String queue, int count) throws JMSException {
        sending = sending == null ? session(Session.AUTO_ACKNOWLEDGE, "") : sending;
        for (int i = 0; i < count; i++) {
            Message message = sending.createTextMessage(Integer.toString(i));
            message.setStringProperty("JMSXGroupID", "group");
            sending.createProducer(sending.createQueue(queue)).send(message);
        }
    }

    public static MessageConsumer consumer(Session session) throws JMSException {
        return session.createConsumer(session.createQueue(QUEUE));
    }

    public MessageConsumer competitor() throws JMSException {
        return consumer(session(Session.AUTO_ACKNOWLEDGE, ""));
    }

    /** Returns the text and the delivery count, as in {@code 0#2}. */
    public static String describe(Message message) {
        try {
            return message.getBody(String.class) + "#" + message.getIntProperty("JMSXDeliveryCount");
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    /** Describes the messages that a consumer can receive now. */
    public static List<String> drain(MessageConsumer consumer) throws JMSException {
        List<String> received = new ArrayList<>();
        for (Message next = consumer.receive(100); next != null; next = consumer.receive(100)) {
            received.add(describe(next));
        }
        return received;
    }
}
