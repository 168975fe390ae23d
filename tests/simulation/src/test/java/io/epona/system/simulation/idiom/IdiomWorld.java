package io.epona.system.simulation.idiom;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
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
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A broker with default limits on a simulated clock, with an application at a distance and a neighbour next to the
 * broker.
 */
final class IdiomWorld implements AutoCloseable {
    private static final int PORT = 7667;
    private static final int MIB = 1024 * 1024;

    private final VirtualScheduler scheduler = new VirtualScheduler(new Random(Seeds.any()));
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final SimulatedProcess process = new SimulatedProcess(scheduler);
    private final SimulatedBroker broker;
    private final long roundTripNs;
    private final String user;

    IdiomWorld(long roundTripMs, Users users) {
        roundTripNs = VirtualScheduler.ms(roundTripMs);
        user = users.isConfigured() ? Login.APPLICATION.user() : null;
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                users,
                CoreSettings.XaSettings.DEFAULT);
        broker = new SimulatedBroker(
                scheduler,
                network,
                PORT,
                settings,
                JournalConfig.builder(Path.of("simulated"))
                        .segmentLength(MIB / 4)
                        .writeBufferLength(MIB / 16)
                        .hotTailLength(MIB / 4)
                        .readCacheLength(MIB / 4),
                0,
                false);
        broker.start();
    }

    static Users logins() throws IOException {
        return Users.of(
                UsersFile.read(ProductionConditions.usersFile()),
                false,
                PermissionRules.read(ProductionConditions.permissionsFile()));
    }

    void run(Coroutine.Body script) {
        Coroutine thread = Coroutine.start(process, "application", script);
        assertTrue(scheduler.runUntil(thread::isOver, TimeUnit.HOURS.toNanos(1)), "application does not end");
    }

    void after(long delayMs, Runnable fault) {
        scheduler.after(VirtualScheduler.ms(delayMs), fault);
    }

    SimulatedNetwork network() {
        return network;
    }

    SimulatedBroker broker() {
        return broker;
    }

    /** The virtual time so far, in which only the application's network is slow. */
    double roundTrips() {
        return (double) scheduler.nowNs() / roundTripNs;
    }

    private SimulatedClientPlatform platform(long latencyNs) {
        return new SimulatedClientPlatform(
                process, network, new NetworkPath(scheduler, latencyNs, MIB, NetworkPath.FAST_BYTES_PER_S));
    }

    private static String uri(String options) {
        return "epona://127.0.0.1:" + PORT + options;
    }

    ConnectionFactory factory() {
        return factory(roundTripNs / 2);
    }

    private ConnectionFactory factory(long latencyNs) {
        return new EponaConnectionFactory(uri(""), user, Login.PASSWORD)
                .with(SimulatedRuntimes.on(platform(latencyNs)));
    }

    Connection connection() throws JMSException {
        return started(factory().createConnection());
    }

    Session session(int mode) throws JMSException {
        return connection().createSession(mode);
    }

    /** A session whose requests overtake all that the application has in transit. */
    Session neighbour() throws JMSException {
        return started(factory(1_000).createConnection()).createSession();
    }

    EponaAdmin admin() throws JMSException {
        return SimulatedAdmins.connect(uri(""), Credentials.ANONYMOUS, platform(1_000));
    }

    XAConnection xaConnection() throws JMSException {
        return started(new EponaXAConnectionFactory(uri("?earlyBranchStarts=1&earlyBranchEnds=1"), user, Login.PASSWORD)
                .with(SimulatedRuntimes.on(platform(roundTripNs / 2)))
                .createXAConnection());
    }

    private static <C extends Connection> C started(C connection) throws JMSException {
        connection.start();
        return connection;
    }

    /** Returns a queue after sending the texts 0, 1, 2 and so on to it. */
    Queue queue(String name, int count) throws JMSException {
        try (Session session = neighbour()) {
            Queue queue = session.createQueue(name);
            for (int i = 0; i < count; i++) {
                session.createProducer(queue).send(session.createTextMessage(Integer.toString(i)));
            }
            return queue;
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
