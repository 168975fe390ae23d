package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.Credentials;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedSite;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * One trial: applications work through switchovers, the loss of the primary site, a forced promotion and further
 * faults.
 */
final class PromotionTrial implements AutoCloseable {
    private static final int FIRST_PORT = 7667;
    private static final int STANDBY_OFFSET = 100;
    private static final int WORKER_COUNT = 6;
    private static final long MAX_PAUSE_MS = 2_000;

    private final SiteWorld world;
    private final Random random;
    private final BiConsumer<String, String> events;
    private final SiteOperator sites;
    private final PromotionLedger ledger;
    private final int shardCount;
    private final List<Connection> connections = new ArrayList<>();
    private final List<Coroutine> threads = new ArrayList<>();
    private int startedCount;
    private boolean isSiteLost;
    private boolean isOver;

    PromotionTrial(long seed, BiConsumer<String, String> events) {
        world = new SiteWorld(seed);
        random = world.random;
        this.events = events;
        sites = new SiteOperator(world.scheduler, events, _ -> {}, false);
        ledger = new PromotionLedger(events);
        shardCount = 1 + random.nextInt(PromotionLedger.TOPIC_COUNT);
    }

    private static int[] ports(int shard) {
        int port = FIRST_PORT + 2 * shard;
        return new int[] {port, port + 1, port + STANDBY_OFFSET};
    }

    /** @throws AssertionError if a guarantee is violated */
    void run() {
        setUp();
        for (int i = 0; i < WORKER_COUNT; i++) {
            boolean isConsumer = i % 2 == 1;
            threads.add(world.start("worker" + i, () -> work(isConsumer)));
        }
        world.await("workers start", () -> startedCount == WORKER_COUNT);
        for (int left = random.nextInt(3); left > 0; left--) {
            sites.switchOver();
            long pauseMs = awaitResume();
            assertTrue(pauseMs < MAX_PAUSE_MS, "clients resume late: pauseMs=" + pauseMs);
        }
        sites.awaitReplication();
        awaitCut();
        world.pass(random.nextInt(500));
        List<SimulatedSite> standbys = sites.standbys();
        cutOff();
        losePrimaries();
        interruptResumes();
        promote(standbys);
        restartSometimes(standbys.get(random.nextInt(shardCount)).broker());
        awaitResume();
        world.pass(500);
        isOver = true;
        threads.forEach(world::join);
        world.run(this::check);
        standbys.forEach(site -> site.broker().stop(SimulatedBroker.Stop.GRACEFUL));
        world.pass(0);
    }

    private void setUp() {
        for (int shard = 0; shard < shardCount; shard++) {
            SimulatedBroker primary = world.newBroker(ports(shard)[0], random.nextBoolean());
            SimulatedBroker standby = world.newBroker(ports(shard)[2], false);
            primary.onStart(world::supervise);
            standby.onStart(world::supervise);
            sites.add(primary, standby);
            primary.start();
        }
        sites.startStandbys();
        sites.awaitReplication();
        world.run(() -> {
            if (shardCount > 1) {
                events.accept("shards", "");
                EponaAdmin admin = SimulatedAdmins.connect(
                        SiteWorld.address(ports(0)), Credentials.ANONYMOUS, world.newPlatform(1));
                admin.shards().add(SiteWorld.address(ports(1)), MoveOptions.DEFAULT);
                admin.shards().move("topic://in1", List.of(1), false, MoveOptions.DEFAULT);
                admin.shards().move("queue://out1", List.of(1), false, MoveOptions.DEFAULT);
                admin.close();
            }
            Connection connection = connect();
            PromotionLedger.subscribe(connection.createSession());
            connection.close();
        });
        // The standbys need the definitions.
        awaitCut();
        world.pass(3_000);
    }

    private XAConnection connect() throws JMSException {
        String uri = SiteWorld.address(ports(0))
                + "?resumeTimeoutMs=0&requestTimeoutMs=0&sendTimeoutMs=0&heartbeatMs=1000"
                + "&reportWarnings=1&prefetchMessages=" + random.nextInt(6) + "&earlyBranchStarts=" + random.nextInt(2)
                + "&earlyBranchEnds=" + random.nextInt(2) + "&earlyShardCommits=" + random.nextInt(2);
        XAConnection connection = new EponaXAConnectionFactory(uri)
                .with(world.newRuntime(1 + random.nextInt(10)))
                .createXAConnection();
        connection.start();
        return connection;
    }

    private void work(boolean isConsumer) throws JMSException {
        XAConnection connection = connect();
        connections.add(connection);
        List<String> reported = new ArrayList<>();
        connection.setExceptionListener(e -> reported.add(e.getErrorCode()));
        PromotionWorker worker = new PromotionWorker(connection, drawStyle(), isConsumer, ledger, random);
        startedCount++;
        while (!isOver) {
            worker.step();
            assertTrue(
                    isSiteLost || worker.failureCount() == 0 && reported.isEmpty(), "a switchover has failed a call");
        }
        worker.awaitCompletions();
        int failureCount = worker.failureCount();
        Coroutine.await(() -> reported.size() >= shardCount);
        // The shards hold the keys of a transaction in doubt until they have resolved it.
        Coroutine.delay(VirtualScheduler.ms(shardCount > 1 ? 2L * SiteWorld.GRACE_MS : 0));
        worker.step();
        worker.awaitCompletions();
        assertEquals(failureCount, worker.failureCount(), "new work fails");
        assertEquals(Collections.nCopies(shardCount, ErrorCode.WORK_MAY_BE_LOST.label()), reported);
        connection.close();
    }

    private PromotionWorker.Style drawStyle() {
        PromotionWorker.Style[] styles = PromotionWorker.Style.values();
        return styles[random.nextInt(styles.length)];
    }

    private void awaitCut() {
        List<SimulatedSite> standbys = sites.standbys();
        world.await(
                "standbys have a cut",
                () -> shardCount == 1
                        || standbys.stream()
                                .allMatch(site ->
                                        site.status().shard().cut().parts().size() == shardCount));
    }

    private void promote(List<SimulatedSite> standbys) {
        if (shardCount == 1) {
            sites.promote(standbys);
        } else {
            int site = sites.pairs().getFirst().sites().indexOf(standbys.getFirst());
            world.run(() -> new ShardCommands(world.scheduler, sites.pairs(), site, ShardCommands.NEVER)
                    .promotion()
                    .run(false));
            sites.awaitPrimaries();
        }
    }

    private void cutOff() {
        sites.pairs().forEach(pair -> pair.partition(TimeUnit.DAYS.toNanos(1)));
        world.pass(random.nextInt(random.nextInt(3) == 0 ? 500 : 70));
    }

    private void losePrimaries() {
        isSiteLost = true;
        sites.primaries().forEach(broker -> broker.stop(SimulatedBroker.Stop.POWER_LOSS));
        // A commit that its coordinator has confirmed returns when the other shard has missed its heartbeats.
        world.pass(4_000);
        ledger.onPromotion(shardCount > 1);
    }

    /** What a client has learned from a handshake must outlast the loss of that socket. */
    private void interruptResumes() {
        world.network.onConnected(socket -> {
            if (!isOver && random.nextInt(3) == 0) {
                socket.toClient()
                        .breakOffAfter(
                                1 + random.nextInt(300), () -> socket.toClient().reset(VirtualScheduler.ms(20)));
            }
        });
    }

    private void restartSometimes(SimulatedBroker promoted) {
        if (random.nextInt(3) == 0) {
            world.pass(random.nextInt(500));
            events.accept("promoted site crashes", "");
            promoted.stop(SimulatedBroker.Stop.KILL);
            ledger.onRestart();
            promoted.start();
            sites.awaitPrimaries();
        }
    }

    private long awaitResume() {
        return world.await("clients resume", () -> connections.stream().allMatch(EponaJms::isConnected));
    }

    private void check() throws JMSException, XAException {
        XAConnection connection = connect();
        XAResource resource = connection.createXASession().getXAResource();
        ledger.recover(resource);
        ledger.check(connection.createSession(Session.AUTO_ACKNOWLEDGE), resource);
        connection.close();
    }

    @Override
    public void close() {
        world.close();
    }
}
