package io.epona.system.simulation;

import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.placement.ShardCutter;
import io.epona.jms.placement.ShardSupervisor;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the real supervisor in each broker's process, so that it pauses and dies with it. One in four sharded trials
 * without standbys has none.
 */
final class ShardSupervisors {
    private static final long STEP_NS = VirtualScheduler.ms(1_000);
    private static final long LATENCY_NS = 200_000;

    private final Workload workload;
    private final SimulatedNetwork network;
    private final boolean isEnabled;

    ShardSupervisors(Workload workload, SimulatedNetwork network) {
        this.workload = workload;
        this.network = network;
        boolean hasShards = workload.scenario.has(Feature.SHARDS);
        isEnabled = hasShards && (workload.random.nextInt(4) != 0 || workload.scenario.has(Feature.STANDBY));
        if (hasShards) {
            workload.observer.count(isEnabled ? "shards with supervisors" : "shards without supervisors", "");
        }
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /** Call before the broker's first start. */
    void install(SimulatedBroker broker) {
        if (isEnabled) {
            installAlways(broker);
        }
    }

    void installAlways(SimulatedBroker broker) {
        broker.onStart(this::start);
    }

    private void start(SimulatedProcess process, SupervisedShard local) {
        VirtualScheduler scheduler = workload.scheduler;
        NetworkPath path = new NetworkPath(scheduler, LATENCY_NS, 256 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S);
        // Not configured, since a fault may fail a check of an added shard.
        ShardSupervisor supervisor = new ShardSupervisor(
                local,
                false,
                uri -> SimulatedAdmins.fanOut(
                        uri,
                        workload.scenario.accounts().credentials(Login.SUPERVISOR),
                        new SimulatedClientPlatform(process, network, path)));
        if (local.hasSite()) {
            ShardCutter cutter = supervisor.newCutter();
            Coroutine.start(process, "cutter", () -> {
                while (true) {
                    Coroutine.delay(VirtualScheduler.ms(cutter.step()));
                }
            });
        }
        AtomicBoolean hasChanged = new AtomicBoolean();
        local.onChange(() -> hasChanged.set(true));
        Coroutine.start(process, "supervisor", () -> {
            while (true) {
                supervisor.step();
                long dueNs = scheduler.nowNs() + STEP_NS;
                Coroutine.await(() -> hasChanged.get() || scheduler.nowNs() >= dueNs);
                hasChanged.set(false);
            }
        });
    }
}
