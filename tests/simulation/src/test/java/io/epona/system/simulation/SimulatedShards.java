package io.epona.system.simulation;

import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.protocol.EponaUri;
import io.epona.protocol.wire.BranchVerb;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAException;

/** Three shards without faults and a client's machine, for scripted tests that need simulated time or disks. */
public final class SimulatedShards implements AutoCloseable {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
    private static final int COUNT = 3;

    private final Random random = new Random(1);
    private final VirtualScheduler scheduler = new VirtualScheduler(random);
    private final Scenario scenario;
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final ClientMachine machine = new ClientMachine(
            scheduler, network, new NetworkPath(scheduler, 200_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S));
    private final List<SimulatedBroker> brokers = new ArrayList<>();

    /** Runs as a coroutine. */
    public interface Script {
        void run(EponaAdmin admin) throws JMSException;
    }

    public SimulatedShards(boolean hasSupervisors) {
        this(hasSupervisors, Set.of(Feature.SHARDS, Feature.NO_LOGINS), UnaryOperator.identity());
    }

    /** Returns shards that are clusters, without supervisors. */
    public static SimulatedShards ofClusters() {
        return new SimulatedShards(
                false, Set.of(Feature.SHARDS, Feature.NO_LOGINS, Feature.CLUSTER), UnaryOperator.identity());
    }

    /** Returns shards without supervisors that keep as much of a transaction in memory as a real broker does. */
    public static SimulatedShards withDefaultLimits() {
        return new SimulatedShards(false, Set.of(Feature.SHARDS, Feature.NO_LOGINS), _ -> Limits.defaults());
    }

    private SimulatedShards(boolean hasSupervisors, Set<Feature> features, UnaryOperator<Limits> limits) {
        scenario = new Scenario(features, Set.of(), Durability.FSYNC, 1_000, 500, 120_000);
        Observer observer = new Observer(scheduler, scenario, _ -> {}, new HashSet<>());
        ShardSupervisors supervisors = new ShardSupervisors(new Workload(scenario, scheduler, observer), network);
        for (int shard = 0; shard < COUNT; shard++) {
            brokers.add(new SimulatedBroker(
                    scheduler,
                    network,
                    Scenario.port(shard),
                    scenario.drawCoreSettings(random, limits),
                    scenario.drawJournalConfig(random),
                    400_000,
                    scenario.has(Feature.CLUSTER)));
            if (hasSupervisors) {
                supervisors.installAlways(brokers.get(shard));
            }
        }
        brokers.forEach(SimulatedBroker::start);
        run(admin -> {
            for (int shard = 1; shard < COUNT; shard++) {
                admin.shards().add(scenario.address(shard), MoveOptions.DEFAULT);
            }
        });
    }

    public SimulatedBroker broker(int shard) {
        return brokers.get(shard);
    }

    /** Breaks the newest connection's link to a shard, and lets no client connect there again. */
    public void cutNewestLink(int shard) {
        network.setSilent(Scenario.port(shard), true);
        SimulatedSocket newest = network.socketsOf(machine.process()).stream()
                .filter(broker(shard)::serves)
                .reduce((_, newer) -> newer)
                .orElseThrow();
        newest.toBroker().reset(0);
        newest.toClient().reset(0);
    }

    /** Returns when the script has ended. */
    public void run(Script script) {
        Coroutine thread = start(script);
        if (!scheduler.runUntil(thread::isOver, TIMEOUT_NS)) {
            throw thread.stuck("script does not end");
        }
    }

    public Coroutine start(Script script) {
        return Coroutine.start(machine.process(), "script", () -> {
            EponaAdmin admin = SimulatedAdmins.connect(
                    scenario.uri(0, ""), scenario.accounts().credentials(Login.OPERATOR), machine.newPlatform());
            script.run(admin);
            admin.close();
        });
    }

    /** Connects to one shard alone. Call it in a script. */
    public EponaAdmin adminOf(int shard) throws JMSException {
        return SimulatedAdmins.connect(
                scenario.uri(shard, "&shardRouting=0"),
                scenario.accounts().credentials(Login.OPERATOR),
                machine.newPlatform());
    }

    /** Returns a started connection. Call it in a script. */
    public XAConnection connect() throws JMSException {
        return connect(scenario.accounts(), Login.APPLICATION);
    }

    /** Returns an administrator who has logged in, once the brokers have users. Call it in a script. */
    public EponaAdmin adminAs(Login login) throws JMSException {
        return SimulatedAdmins.connect(scenario.uri(0, ""), Accounts.LOGINS.credentials(login), machine.newPlatform());
    }

    /** Call it in a script. */
    public JMSContext createContext(int mode) {
        return new EponaConnectionFactory(scenario.uri(0, ""))
                .with(machine.runtime())
                .createContext(mode);
    }

    /** Gives up on a prepared branch, as a checker does that cannot find its outcome. Call it in a script. */
    public void deadLetter(BranchXid xid) throws JMSException, XAException {
        BrokerUriAndCredentials target = new BrokerUriAndCredentials(
                EponaUri.parse(scenario.uri(0, "")), scenario.accounts().credentials(Login.APPLICATION));
        ShardedConnection link =
                new ShardedConnection(target, new SharedClientResources(machine.newPlatform()), _ -> {});
        link.handshake("");
        link.openSession(false).branches().complete(BranchVerb.DEAD_LETTER, xid);
    }

    public long nowNs() {
        return scheduler.nowNs();
    }

    public XAConnection connect(Accounts accounts, Login login) throws JMSException {
        XAConnection connection = accounts.xaFactory(scenario.uri(0, ""), login)
                .with(machine.runtime())
                .createXAConnection();
        connection.start();
        return connection;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
