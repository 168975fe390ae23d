package io.epona.system.power;

import io.epona.system.fault.ProcessCluster;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Cuts the power of machines, and starts them again. Confined to one thread. */
final class PowerSupply {
    /** The marker that matches every write. */
    static final String ANY_WRITE = "";

    /** How long a process outlives its disk. A broker that does not wait for its fsync confirms messages meanwhile. */
    private static final long HANG_MS = 200;

    private static final List<Integer> SURVIVAL_PERCENTS = List.of(0, 30, 50, 70, 90);
    private static final List<Integer> PIECE_LENGTHS = List.of(512, 4096, 1 << 20);

    /** The journal syncs inline on a fast disk, and on its writer thread on a slow one. */
    private static final List<Integer> FLUSH_LATENCIES_US = List.of(0, 500, 3_000);

    private final ProcessCluster cluster;
    private final MixedLoad load;
    private final Random random;

    PowerSupply(ProcessCluster cluster, MixedLoad load, Random random) {
        this.cluster = cluster;
        this.load = load;
        this.random = random;
    }

    /** Cuts the power when the first of these machines flushes a write that contains a text. They stay down. */
    void cutAt(List<Machine> machines, String text) throws IOException, InterruptedException {
        int skipCount = random.nextInt(2);
        machines.forEach(machine -> machine.disk().cutPowerAt(text, skipCount));
        awaitCut(machines, "at=" + (text.isEmpty() ? "any" : text));
    }

    /** Starts machines that are down, and cuts their power again within so many flushes. */
    void cutDuringRecovery(List<Machine> machines, int maxFlushes) throws IOException, InterruptedException {
        int skipCount = random.nextInt(maxFlushes);
        machines.forEach(machine -> machine.disk().cutPowerAt(ANY_WRITE, skipCount));
        start(machines);
        awaitCut(machines, "flushesAfterStart=" + skipCount);
    }

    private void awaitCut(List<Machine> machines, String moment) throws IOException, InterruptedException {
        load.await(
                "the power fails " + moment,
                () -> machines.stream()
                        .anyMatch(machine -> machine.disk().status().isCut()));
        machines.forEach(machine -> machine.disk().cutPower());
        cluster.hold(HANG_MS);
        machines.forEach(machine -> machine.node().sendKill());
        machines.forEach(machine -> machine.disk().failRequests());
        for (Machine machine : machines) {
            machine.node().awaitExit();
            long before = machine.disk().status().droppedBytes();
            // A disk loses its whole cache until it has lost something, so that no trial misses that by chance.
            int percent = pick(SURVIVAL_PERCENTS) * Long.signum(before);
            int pieceLength = Math.max(pick(PIECE_LENGTHS), machine.disk().atomicWriteLength());
            machine.disk().restorePower(percent, pieceLength);
            machine.node()
                    .note("power lost: " + moment + " survivalPercent=" + percent + " pieceLength=" + pieceLength
                            + " droppedBytes=" + (machine.disk().status().droppedBytes() - before));
            machine.disk().mount();
        }
    }

    void start(List<Machine> machines) throws IOException {
        for (Machine machine : machines) {
            machine.disk().setFlushLatency(pick(FLUSH_LATENCIES_US));
            machine.node().start();
        }
    }

    private int pick(List<Integer> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
