package io.epona.system.power;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.fault.ProcessCluster;
import io.epona.system.fault.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The faults of a trial. Each begins with healthy brokers, and ends with all of them started. */
final class PowerFaults {
    /** Half of the losses strike any write, and the others a header, a checkpoint, or the rename of a segment. */
    private static final List<String> TARGETS = List.of(
            PowerSupply.ANY_WRITE,
            PowerSupply.ANY_WRITE,
            PowerSupply.ANY_WRITE,
            WriteFailures.SEGMENT_MAGIC,
            WriteFailures.CHECKPOINT_MAGIC,
            "spare-");

    private static final String PURGED = "Raft log purged";

    private final ProcessCluster cluster;
    private final List<Machine> all;
    private final MixedLoad load;
    private final BrokerLogs logs;
    private final Random random;
    private final PowerSupply power;
    private final WriteFailures writes;

    /** @param count how often a trial injects it */
    record Fault(String name, int count, Injection injection) {}

    @FunctionalInterface
    interface Injection {
        void run() throws IOException, InterruptedException;
    }

    PowerFaults(ProcessCluster cluster, List<Machine> all, MixedLoad load, BrokerLogs logs, Random random) {
        this.cluster = cluster;
        this.all = all;
        this.load = load;
        this.logs = logs;
        this.random = random;
        power = new PowerSupply(cluster, load, random);
        writes = new WriteFailures(load, cluster.isReplicated(), random);
    }

    /** The faults that apply to these machines, in a random order. */
    List<Fault> plan() {
        boolean isSingle = !cluster.isReplicated();
        List<Fault> kinds = new ArrayList<>(List.of(
                new Fault("lose-all", isSingle ? 12 : 2, () -> lose(all)),
                new Fault("lose-in-recovery", isSingle ? 3 : 1, this::loseInRecovery),
                new Fault("fail-records", isSingle ? 3 : 1, () -> loseAllAfter(() -> writes.failJournalRecords(all))),
                new Fault("fail-header", isSingle ? 3 : 1, () -> loseAllAfter(() -> writes.failSegmentHeader(all))),
                new Fault("fail-checkpoint", 1, () -> loseAllAfter(() -> writes.failCheckpoint(List.of(leader()))))));
        if (!isSingle) {
            kinds.addAll(List.of(
                    new Fault("lose-one", 1, () -> lose(some(1))),
                    new Fault("lose-two", 1, () -> lose(some(2))),
                    new Fault("lose-after-purge", 1, () -> loseAllAfter(this::purgeRaftLogs)),
                    new Fault("lose-after-recycling", 1, () -> loseAllAfter(this::recycleRaftLogs)),
                    new Fault("lose-leader-disk", 1, this::loseLeaderDisk),
                    new Fault("fail-raft-leader", 1, () -> loseAllAfter(() -> writes.failRaftLog(List.of(leader())))),
                    new Fault("fail-raft-follower", 1, this::relyOnFollowerAfterFailedWrite)));
        }
        List<Fault> plan = new ArrayList<>();
        kinds.forEach(kind -> plan.addAll(Collections.nCopies(kind.count(), kind)));
        Collections.shuffle(plan, random);
        return plan;
    }

    private void lose(List<Machine> machines) throws IOException, InterruptedException {
        String target = TARGETS.get(random.nextInt(TARGETS.size()));
        // Followers write no checkpoints.
        boolean isWritten = machines.contains(leader()) || !target.equals(WriteFailures.CHECKPOINT_MAGIC);
        power.cutAt(machines, isWritten ? target : PowerSupply.ANY_WRITE);
        power.start(machines);
    }

    private void loseInRecovery() throws IOException, InterruptedException {
        power.cutAt(all, PowerSupply.ANY_WRITE);
        power.cutDuringRecovery(all, cluster.isReplicated() ? 30 : 8);
        power.start(all);
    }

    /** The loss follows soon after new confirmations, before compaction can drop a segment that has a hole. */
    private void loseAllAfter(Injection first) throws IOException, InterruptedException {
        first.run();
        load.awaitRejoin();
        load.awaitProgress();
        power.cutAt(all, PowerSupply.ANY_WRITE);
        power.start(all);
    }

    /** Afterwards, the journals have the only copies of the older messages. */
    private void purgeRaftLogs() {
        List<Integer> before =
                all.stream().map(machine -> machine.countLogged(PURGED)).toList();
        load.setBulky(true);
        for (Machine machine : all) {
            int count = before.get(all.indexOf(machine));
            load.await(machine + " purges its Raft log", () -> machine.countLogged(PURGED) > count);
        }
        load.setBulky(false);
    }

    /** A purged file becomes the next file but one. Each purge is one file after the last. */
    private void recycleRaftLogs() {
        for (int count = 0; count < 3; count++) {
            purgeRaftLogs();
        }
        for (Machine machine : all) {
            assertTrue(
                    Files.exists(machine.node().data.resolve("cluster/archive/recycling")),
                    machine + " has recycled no file");
        }
    }

    private void loseLeaderDisk() throws IOException, InterruptedException {
        Machine leader = leader();
        power.cutAt(all, PowerSupply.ANY_WRITE);
        continueWithout(leader);
    }

    /** The other follower stops, so that the one whose write has failed holds the only copy that will be left. */
    private void relyOnFollowerAfterFailedWrite() throws IOException, InterruptedException {
        Machine struck = others(leader()).get(random.nextInt(2));
        writes.failRaftLog(List.of(struck));
        load.awaitRejoin();
        // On a busy machine, an election may have intervened.
        Machine lost = leader().equals(struck) ? others(struck).getFirst() : leader();
        List<Machine> quorum = List.of(lost, struck);
        all.stream()
                .filter(machine -> !quorum.contains(machine))
                .findFirst()
                .orElseThrow()
                .node()
                .terminate();
        load.awaitProgress();
        power.cutAt(quorum, PowerSupply.ANY_WRITE);
        continueWithout(lost);
    }

    /** All machines are down. Two must serve everything, before the third returns with an empty disk. */
    private void continueWithout(Machine lost) throws IOException {
        SystemCommands.deleteTree(lost.node().data);
        lost.node().note("data is lost");
        power.start(others(lost));
        load.awaitProgress();
        logs.excuseResync(lost);
        power.start(List.of(lost));
    }

    private Machine leader() {
        return all.get(cluster.leader().number);
    }

    private List<Machine> others(Machine machine) {
        return all.stream().filter(other -> !other.equals(machine)).toList();
    }

    /** Includes the leader at least half of the time. */
    private List<Machine> some(int count) {
        List<Machine> machines = new ArrayList<>(others(leader()));
        Collections.shuffle(machines, random);
        machines.add(random.nextInt(count + 1), leader());
        return machines.subList(0, count);
    }
}
