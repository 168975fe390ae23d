package io.epona.system.simulation;

import io.epona.protocol.Protocol;
import io.epona.system.simulation.history.Failure;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedSocket;
import io.epona.system.simulation.world.SimulatedStream;
import io.epona.system.simulation.world.VirtualScheduler;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Injects a limited number of faults while calls are under way. Each ends by itself, and they may overlap. */
final class FaultInjector {
    private static final List<Fault> LONG_OUTAGES =
            List.of(Fault.PARTITION, Fault.PARTITION, Fault.PAUSE_CLIENT, Fault.PAUSE_CLIENT, Fault.PAUSE_BROKER);
    private static final int MAX_LONG_OUTAGES = 2;
    private static final int MAX_COMMIT_KILLS = 8;

    private final Workload workload;
    private final Scenario scenario;
    private final VirtualScheduler scheduler;
    private final Random random;
    private final SimulatedNetwork network;
    private final List<SimulatedBroker> brokers;
    private final List<ClientMachine> machines;
    private final List<Fault> kinds;
    private final int oneInCalls;
    private int remainingCount;
    private long endNs;
    private int lateHelloCount;
    private int longOutageCount;
    private int commitKillCount;
    private boolean isStopped;

    FaultInjector(
            Workload workload, SimulatedNetwork network, List<SimulatedBroker> brokers, List<ClientMachine> machines) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.scheduler = workload.scheduler;
        this.random = workload.random;
        this.network = network;
        this.brokers = brokers;
        this.machines = machines;
        kinds = List.copyOf(scenario.faults());
        remainingCount = kinds.isEmpty() ? 0 : 4 + random.nextInt(30);
        oneInCalls = Scenario.oneOf(random, List.of(2, 5, 12));
    }

    void start() {
        workload.setBeforeCall(() -> injectSoon(oneInCalls));
        network.onConnected(this::onConnected);
        if (scenario.has(Feature.SHARDS) && kinds.contains(Fault.KILL_CLIENT)) {
            workload.setBeforeCommit(this::killDuringCommit);
        }
    }

    /** A kill at a random time would seldom fall between the prepare and the commit of a cross-shard transaction. */
    private void killDuringCommit() {
        if (commitKillCount < MAX_COMMIT_KILLS && random.nextBoolean()) {
            commitKillCount++;
            ClientMachine machine = drawMachine();
            long delayNs = random.nextLong(6 * machine.path().latencyNs() + VirtualScheduler.ms(2));
            scheduler.after(delayNs, () -> inject(machine, Fault.KILL_CLIENT, 0));
        }
    }

    /** Injects no further fault, and runs until the last one has ended. */
    void stop() {
        isStopped = true;
        network.repair();
        brokers.forEach(broker -> broker.crashAtDiskOperation(0, null));
        do {
            // A disk that is still full may yet stop the broker.
            scheduler.run(Math.max(0, endNs - scheduler.nowNs()));
        } while (scheduler.nowNs() < endNs);
    }

    private void injectSoon(int oneIn) {
        if (remainingCount > 0 && random.nextInt(oneIn) == 0) {
            remainingCount--;
            ClientMachine machine = drawMachine();
            scheduler.after(logUniform(1_000, VirtualScheduler.ms(20)), () -> inject(machine));
        }
    }

    /** Mostly that of the caller. */
    private ClientMachine drawMachine() {
        if (Thread.currentThread() instanceof Coroutine caller && random.nextInt(3) > 0) {
            for (ClientMachine machine : machines) {
                if (caller.isIn(machine.process())) {
                    return machine;
                }
            }
        }
        return Scenario.oneOf(random, machines);
    }

    private void onConnected(SimulatedSocket socket) {
        if (lateHelloCount > 0 && !isStopped) {
            lateHelloCount--;
            socket.toBroker().stall(begin(Fault.LATE_HELLO, drawDurationNs()));
        }
        // A fault during a resume.
        injectSoon(8);
    }

    private long logUniform(long min, long max) {
        return (long) (min * StrictMath.pow((double) max / min, random.nextDouble()));
    }

    /** Around each of the timeouts of client and broker. */
    private long drawDurationNs() {
        long silenceMs = 3L * scenario.heartbeatMs();
        int kind = random.nextInt(10);
        long ms = switch (kind) {
            case 0, 1, 2, 8, 9 -> logUniform(1, silenceMs);
            case 3, 4 -> silenceMs + random.nextLong(silenceMs);
            case 5, 6 -> scenario.graceMs() + random.nextLong(3 * silenceMs);
            default -> scenario.resumeTimeoutMs() + random.nextLong(3 * silenceMs);
        };
        return VirtualScheduler.ms(ms);
    }

    /** Notes that a fault takes effect now, and returns its duration. */
    private long begin(Fault fault, long durationNs) {
        workload.observer.count(fault.name(), "durationMs=" + TimeUnit.NANOSECONDS.toMillis(durationNs));
        endNs = Math.max(endNs, scheduler.nowNs() + durationNs);
        if (fault.isOutage()) {
            workload.outages.add(scheduler.nowMs(), TimeUnit.NANOSECONDS.toMillis(durationNs));
        }
        // Blocked applications make no calls, so a second fault during this one needs a trigger of its own.
        scheduler.after(random.nextLong(durationNs + 1), () -> injectSoon(3));
        return durationNs;
    }

    private void inject(ClientMachine machine) {
        if (longOutageCount < MAX_LONG_OUTAGES && !isStopped && workload.uses(Feature.LONG_OUTAGE, 4)) {
            beginLongOutage(machine);
        } else {
            inject(machine, Scenario.oneOf(random, kinds), drawDurationNs());
        }
    }

    /** Loses responses first, so that the broker has outcomes to forget which the client has not learned. */
    private void beginLongOutage(ClientMachine machine) {
        longOutageCount++;
        network.socketsOf(machine.process()).forEach(socket -> socket.toClient().breakOff());
        long durationNs = VirtualScheduler.ms(Protocol.MIN_PRODUCER_RETENTION_MS + random.nextLong(40_000) - 5_000);
        scheduler.after(
                random.nextLong(VirtualScheduler.ms(scenario.heartbeatMs())),
                () -> inject(machine, Scenario.oneOf(random, LONG_OUTAGES), durationNs));
    }

    /** @param outageNs the duration if the fault is a pause or a partition */
    private void inject(ClientMachine machine, Fault fault, long outageNs) {
        if (isStopped || !machine.process().isAlive()) {
            return;
        }
        workload.observer.trace("next fault " + fault + " machine=" + machines.indexOf(machine));
        switch (fault) {
            case PAUSE_CLIENT -> machine.process().pause(begin(fault, outageNs));
            case PARTITION -> machine.path().partition(begin(fault, outageNs));
            case PAUSE_BROKER -> drawBroker().pause(begin(fault, outageNs));
            case SLOW_LINK -> machine.path().slowDown(logUniform(20_000, 500_000), begin(fault, drawDurationNs()));
            case KILL_CLIENT -> kill(machine);
            case INTERRUPT -> interrupt(machine);
            case CUT, HALF_OPEN, LATE_FRAMES, LATE_HELLO, LATE_RESPONSES ->
                anyOf(network.socketsOf(machine.process())).ifPresent(socket -> injectInto(socket, fault));
            default -> injectIntoBroker(drawBroker(), fault);
        }
    }

    private <T> Optional<T> anyOf(List<T> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(Scenario.oneOf(random, values));
    }

    private void kill(ClientMachine machine) {
        network.kill(machine.process(), random.nextBoolean());
        workload.uncompleted.values().removeIf(sender -> sender.isIn(machine.process()));
        scheduler.after(begin(Fault.KILL_CLIENT, logUniform(1_000_000, VirtualScheduler.ms(3_000))), machine::start);
    }

    private void interrupt(ClientMachine machine) {
        anyOf(machine.applications())
                .flatMap(application -> anyOf(application.workerThreads()))
                .ifPresent(thread -> {
                    begin(Fault.INTERRUPT, 0);
                    thread.interruptCall();
                });
    }

    private void injectInto(SimulatedSocket socket, Fault fault) {
        SimulatedStream stream = random.nextBoolean() ? socket.toBroker() : socket.toClient();
        SimulatedStream opposite = stream == socket.toBroker() ? socket.toClient() : socket.toBroker();
        switch (fault) {
            case CUT ->
                stream.breakOffAfter(drawCutLength(), () -> {
                    begin(fault, 0);
                    stream.reset(drawResetDelayNs());
                    opposite.reset(drawResetDelayNs());
                });
            case HALF_OPEN -> stream.breakOffAfter(drawCutLength(), () -> leaveHalfOpen(stream, opposite));
            case LATE_RESPONSES -> socket.toClient().stall(begin(fault, drawDurationNs()));
            case LATE_FRAMES -> delayFrames(socket);
            default -> {
                lateHelloCount++;
                socket.toClient().reset(0);
            }
        }
    }

    private long drawCutLength() {
        return logUniform(1, random.nextInt(4) == 0 ? 100_000 : 400);
    }

    private long drawResetDelayNs() {
        return logUniform(1_000, VirtualScheduler.ms(100));
    }

    private void leaveHalfOpen(SimulatedStream broken, SimulatedStream opposite) {
        begin(Fault.HALF_OPEN, 0);
        int kind = random.nextInt(4);
        if (kind > 0) {
            opposite.breakOff();
        }
        if (kind > 1) {
            (kind == 2 ? broken : opposite).reset(drawResetDelayNs());
        }
    }

    /** As a proxy does that still has data for the broker when its client is gone. */
    private void delayFrames(SimulatedSocket socket) {
        long durationNs = begin(Fault.LATE_FRAMES, drawDurationNs());
        socket.toBroker().stall(durationNs);
        int kind = random.nextInt(3);
        if (kind == 0) {
            socket.toClient().reset(random.nextLong(durationNs + 1));
        } else if (kind == 1) {
            socket.toClient().breakOff();
        }
    }

    private SimulatedBroker drawBroker() {
        int shard = random.nextInt(brokers.size());
        workload.observer.trace("shard=" + shard);
        return brokers.get(shard);
    }

    private void injectIntoBroker(SimulatedBroker broker, Fault fault) {
        if (!broker.isRunning()) {
            return;
        }
        switch (fault) {
            case SLOW_DISK -> broker.stallDisk(begin(fault, drawDurationNs()));
            case FULL_DISK -> {
                broker.setDiskFull(true);
                scheduler.after(begin(fault, drawDurationNs()), () -> broker.setDiskFull(false));
            }
            case REVOKE_PERMISSION -> {
                broker.changeUsers(scenario.users(true));
                scheduler.after(begin(fault, drawDurationNs()), () -> broker.changeUsers(scenario.users(false)));
            }
            case RESTART -> restart(broker, fault, SimulatedBroker.Stop.GRACEFUL, Failure.RESTART);
            case KILL_BROKER -> crash(broker, () -> restart(broker, fault, SimulatedBroker.Stop.KILL, Failure.CRASH));
            case POWER_LOSS ->
                crash(broker, () -> restart(broker, fault, SimulatedBroker.Stop.POWER_LOSS, Failure.POWER_LOSS));
            default -> throw new IllegalArgumentException("no fault of the broker: fault=" + fault);
        }
    }

    private void crash(SimulatedBroker broker, Runnable crash) {
        if (random.nextBoolean()) {
            crash.run();
        } else {
            broker.crashAtDiskOperation(random.nextInt(6), crash);
        }
    }

    private void restart(SimulatedBroker broker, Fault fault, SimulatedBroker.Stop how, Failure failure) {
        boolean isFailover = scenario.has(Feature.CLUSTER);
        long downNs = begin(fault, VirtualScheduler.ms(5) + drawDurationNs());
        if (isFailover) {
            workload.observer.count("failover", "");
        }
        boolean isStandby = broker.isStandby();
        broker.stop(how);
        if (isStandby) {
            workload.observer.count("standby " + fault, "");
        } else {
            workload.history.onBrokerFailure(failure);
        }
        scheduler.after(downNs, () -> {
            // A graceful shutdown that runs out of space has scheduled two starts.
            if (!broker.isRunning()) {
                workload.observer.trace("broker starts");
                broker.start();
            }
        });
    }
}
