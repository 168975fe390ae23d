package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.jms.EponaRuntime;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.placement.ShardCutter;
import io.epona.jms.placement.ShardSupervisor;
import io.epona.jms.session.ClientPlatform;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A clock and a network, with plain brokers and clients on them. */
final class SiteWorld implements AutoCloseable {
    static final int GRACE_MS = 30_000;
    private static final int KIB = 1024;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final CoreSettings SETTINGS = new CoreSettings(
            new Limits(KIB * KIB, 256 * KIB, KIB * KIB, 1_000),
            GRACE_MS,
            true,
            Durability.FSYNC,
            DestinationSettings.DEFAULT.with("#", new DeliveryPolicy(0, 0, 1, 0, 0, "", "")),
            Users.none(),
            new CoreSettings.XaSettings(HOUR_MS, HOUR_MS));

    final Random random;
    final VirtualScheduler scheduler;
    final SimulatedNetwork network;

    /** Runs all clients. */
    final SimulatedProcess process;

    private final Map<SimulatedProcess, SupervisedShard> supervised = new HashMap<>();

    SiteWorld(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        scheduler = new VirtualScheduler(random);
        network = new SimulatedNetwork(scheduler);
        process = new SimulatedProcess(scheduler);
    }

    static String address(int... ports) {
        return IntStream.of(ports)
                .mapToObj(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",", "epona://", ""));
    }

    /** A cluster also takes the next port. */
    SimulatedBroker newBroker(int port, boolean isCluster) {
        return newBroker(port, isCluster, 100_000);
    }

    SimulatedBroker newBroker(int port, boolean isCluster, long diskLatencyNs) {
        JournalConfig.Builder journal = JournalConfig.builder(Path.of("simulated"))
                .segmentLength(64 * KIB)
                .writeBufferLength(64 * KIB)
                .hotTailLength(0)
                .readCacheLength(256 * KIB);
        return new SimulatedBroker(scheduler, network, port, SETTINGS, journal, diskLatencyNs, isCluster);
    }

    ClientPlatform newPlatform(int latencyMs) {
        return platform(process, latencyMs);
    }

    ClientPlatform platform(SimulatedProcess host, int latencyMs) {
        return new SimulatedClientPlatform(
                host,
                network,
                new NetworkPath(scheduler, VirtualScheduler.ms(latencyMs), 64 * KIB, NetworkPath.FAST_BYTES_PER_S));
    }

    /**
     * For {@link SimulatedBroker#onStart}. A slow supervisor leaves time for whole transactions between two shards'
     * marks.
     */
    void supervise(SimulatedProcess host, SupervisedShard local) {
        ShardSupervisor supervisor = new ShardSupervisor(local, false, SimulatedAdmins.connector(platform(host, 20)));
        supervised.put(host, local);
        ShardCutter cutter = supervisor.newCutter();
        Coroutine.start(host, "supervisor", () -> {
            while (true) {
                supervisor.step();
                Coroutine.delay(VirtualScheduler.ms(1_000));
            }
        });
        Coroutine.start(host, "cutter", () -> {
            while (true) {
                Coroutine.delay(VirtualScheduler.ms(cutter.step()));
            }
        });
    }

    /** The number of running brokers that were promoted, and whose supervisor works. */
    long promotedSupervisorCount() {
        return supervised.entrySet().stream()
                .filter(each -> each.getKey().isAlive()
                        && each.getValue().forcedMs() != 0
                        && each.getValue().state().isConnected())
                .count();
    }

    EponaRuntime newRuntime(int latencyMs) {
        return SimulatedRuntimes.on(newPlatform(latencyMs));
    }

    Coroutine start(String name, Coroutine.Body body) {
        return Coroutine.start(process, name, body);
    }

    void join(Coroutine thread) {
        if (!scheduler.runUntil(thread::isOver, TIMEOUT_NS)) {
            throw thread.stuck("call does not end");
        }
    }

    void run(Coroutine.Body body) {
        join(start("script", body));
    }

    void pass(long ms) {
        scheduler.run(VirtualScheduler.ms(ms));
    }

    /** Returns how many milliseconds it has taken. */
    long await(String what, BooleanSupplier condition) {
        long startMs = scheduler.nowMs();
        assertTrue(scheduler.runUntil(condition, TIMEOUT_NS), what);
        return scheduler.nowMs() - startMs;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
