package io.epona.system.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Fails a write on some machines, checks that their brokers notice it, and restarts those. The page cache stays intact,
 * so the bytes that never reached the disk can still be read. Confined to one thread.
 */
final class WriteFailures {
    /** How the files begin, by docs/internals/journal-format.md. */
    static final String SEGMENT_MAGIC = "EPONAJNL";

    static final String CHECKPOINT_MAGIC = "EPONACKP";

    private static final String RAFT_FAILURE = "Aeron has terminated";

    private final MixedLoad load;
    private final boolean isReplicated;
    private final Random random;

    WriteFailures(MixedLoad load, boolean isReplicated, Random random) {
        this.load = load;
        this.isReplicated = isReplicated;
        this.random = random;
    }

    /**
     * A node usually flushes a message to its Raft log first, and then to its journal. If the order is reversed, the
     * Raft log's write fails instead, which the node survives, and another marked message follows.
     */
    void failJournalRecords(List<Machine> machines) throws IOException, InterruptedException {
        machines.forEach(machine -> machine.node().expectExit());
        int skipCount = isReplicated ? 1 : 0;
        AtomicInteger raftFailures = new AtomicInteger(countRaftFailures(machines));
        Map<Machine, Long> pending = arm(machines, load.nextMarkText(), skipCount);
        load.sendMarked();
        restartAfterExits(pending, () -> {
            int count = countRaftFailures(machines);
            if (raftFailures.getAndSet(count) < count) {
                pending.keySet().forEach(machine -> machine.disk().failWrite(load.nextMarkText(), skipCount));
                load.sendMarked();
            }
        });
    }

    private static int countRaftFailures(List<Machine> machines) {
        return machines.stream()
                .mapToInt(machine -> machine.countLogged(RAFT_FAILURE))
                .sum();
    }

    /** A header is also written when its segment is prepared. The broker survives that failure, so more follow it. */
    void failSegmentHeader(List<Machine> machines) throws IOException, InterruptedException {
        machines.forEach(machine -> machine.node().expectExit());
        Map<Machine, Long> failedBefore = arm(machines, SEGMENT_MAGIC, random.nextInt(2));
        Map<Machine, Long> failed = new HashMap<>(failedBefore);
        restartAfterExits(
                failedBefore,
                () -> failedBefore.keySet().forEach(machine -> {
                    long count = machine.disk().status().failedWrites();
                    if (failed.put(machine, count) < count) {
                        machine.disk().failWrite(SEGMENT_MAGIC, random.nextInt(3));
                    }
                }));
    }

    void failCheckpoint(List<Machine> machines) throws IOException, InterruptedException {
        failSurvivably(machines, CHECKPOINT_MAGIC, "job=checkpoint cause=", () -> {});
        restart(machines);
    }

    /** A node starts Aeron again by itself. Half of the time, its process is restarted too. */
    void failRaftLog(List<Machine> machines) throws IOException, InterruptedException {
        failSurvivably(machines, load.nextMarkText(), RAFT_FAILURE, load::sendMarked);
        if (random.nextBoolean()) {
            restart(machines);
        }
    }

    /** Returns how many writes each machine had failed before. */
    private static Map<Machine, Long> arm(List<Machine> machines, String text, int skipCount) throws IOException {
        Map<Machine, Long> failedBefore = new HashMap<>();
        for (Machine machine : machines) {
            failedBefore.put(machine, machine.disk().status().failedWrites());
            machine.node().note("write will fail: text=" + text + " skipCount=" + skipCount);
        }
        machines.forEach(machine -> machine.disk().failWrite(text, skipCount));
        return failedBefore;
    }

    private void failSurvivably(List<Machine> machines, String text, String logLine, Runnable trigger)
            throws IOException {
        Map<Machine, Integer> loggedBefore = new HashMap<>();
        machines.forEach(machine -> loggedBefore.put(machine, machine.countLogged(logLine)));
        Map<Machine, Long> failedBefore = arm(machines, text, 0);
        trigger.run();
        for (Machine machine : machines) {
            load.await(machine + " logs: " + logLine, () -> machine.countLogged(logLine) > loggedBefore.get(machine));
            assertFailed(machine, failedBefore.get(machine));
        }
    }

    /** Restarts each broker as soon as it exits, as systemd would: the others may need it for a quorum. */
    private void restartAfterExits(Map<Machine, Long> pending, Runnable meanwhile)
            throws IOException, InterruptedException {
        while (!pending.isEmpty()) {
            load.await("a broker exits after its failed write: " + pending.keySet(), () -> {
                meanwhile.run();
                return pending.keySet().stream()
                        .anyMatch(machine -> !machine.node().isAlive());
            });
            for (Machine machine : new ArrayList<>(pending.keySet())) {
                if (!machine.node().isAlive()) {
                    machine.disk().heal();
                    assertFailed(machine, pending.remove(machine));
                    assertEquals(1, machine.node().awaitExit(), "exit code after a failed write: " + machine);
                    machine.node().start();
                }
            }
        }
    }

    private static void assertFailed(Machine machine, long failedBefore) {
        assertTrue(machine.disk().status().failedWrites() > failedBefore, "no write has failed: " + machine);
    }

    private static void restart(List<Machine> machines) throws IOException, InterruptedException {
        for (Machine machine : machines) {
            machine.node().kill();
            machine.node().start();
        }
    }
}
