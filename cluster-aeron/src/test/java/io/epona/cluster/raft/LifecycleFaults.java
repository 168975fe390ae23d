package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.membership.NodeState;
import io.epona.cluster.simulation.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Gives one node at a time a reason to resync, and interrupts the copies and their installation. */
final class LifecycleFaults {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long BULK_LENGTH = NodeSettings.LOG_FILE_LENGTH + (4 << 20);

    private final SimulatedCluster cluster;
    private final RaftFaults faults;
    private final Random random;

    /** The node that has begun a copy, or null. */
    private SimulatedNode copying;

    private int interruptionsLeft = 2;

    LifecycleFaults(SimulatedCluster cluster, RaftFaults faults, Random random) {
        this.cluster = cluster;
        this.faults = faults;
        this.random = random;
        cluster.monitor(this::onEntered);
    }

    static List<String> allCoverage() {
        List<String> all = new ArrayList<>(List.of(
                "resync EMPTY",
                "purge",
                "unsynced batches lost",
                "unsynced copy lost",
                "power loss while INSTALLING",
                "power loss while BOOTSTRAPPING"));
        List.of(NodeResyncReason.values()).forEach(reason -> all.add("resync " + reason));
        List.of(NodeState.values()).forEach(state -> all.add("state " + state));
        return all;
    }

    private void onEntered(SimulatedNode node, NodeState state) {
        boolean isWriting =
                state == NodeState.INSTALLING || state == NodeState.DISCARDING || state == NodeState.BOOTSTRAPPING;
        if (state == NodeState.COPYING) {
            copying = node;
        } else if (isWriting && random.nextInt(3) == 0 && interruptionsLeft-- > 0) {
            node.losePowerAfter(random.nextInt(16));
        }
    }

    /** Starts the cluster, empty or from a single broker's journal, and takes the backups that are restored later. */
    void bootstrap(boolean hasOrigin) throws Exception {
        Path origin = cluster.nodes().getFirst().disk.journal();
        if (hasOrigin) {
            new SimulatedJournal(origin).sync();
        }
        long journalId = ResyncJournalFile.journalId(origin);
        cluster.awaitRecovery(cluster::startAll);
        for (SimulatedNode node : cluster.nodes()) {
            assertTrue(!hasOrigin || journalId == ResyncJournalFile.journalId(node.disk.journal()));
            node.disk.backUp();
        }
    }

    /**
     * Takes a node of a healthy cluster through a resync, during other faults.
     *
     * @param reason null for an empty disk
     */
    void resync(NodeResyncReason reason) throws Exception {
        SimulatedNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        cluster.trace(node.id, "fault: resync " + reason);
        interruptionsLeft = 2;
        copying = null;
        if (reason == null) {
            node.loseData(SimulatedDisk::erase);
        } else {
            cause(reason, node);
        }
        for (int count = random.nextInt(4); count > 0; count--) {
            if (random.nextBoolean()) {
                interruptCopy();
            } else {
                faults.next();
            }
        }
        faults.end();
        cluster.awaitRecovery(faults::restartNodes);
        if (reason == NodeResyncReason.DIVERGED && !faults.hasErased(node)) {
            assertFalse(
                    NodeDataDirectories.diverged(node.disk.journal().getParent())
                            .isEmpty(),
                    "files are not kept");
        }
    }

    private void cause(NodeResyncReason reason, SimulatedNode node) throws Exception {
        switch (reason) {
            case LEFT_BEHIND -> leaveBehind(node);
            case DISK_FULL -> node.damage(SimulatedDisk::fill);
            case RAFT_LOG_DAMAGED -> {
                node.damage(SimulatedDisk::flipBit);
                node.runner().orElseThrow().node.scrub();
            }
            case JOURNAL_DAMAGED -> node.loseData(disk -> NodeDataDirectories.delete(disk.journal()));
            case RESTORED -> node.loseData(SimulatedDisk::restore);
            case RAFT_STATE_LOST -> node.loseData(this::deleteIndexFile);
            case DIVERGED -> node.loseData(LifecycleFaults::replaceJournal);
            default -> throw new AssertionError("no fault causes this resync: reason=" + reason);
        }
    }

    private void deleteIndexFile(SimulatedDisk disk) throws IOException {
        List<Path> files = RaftLogStartupRepair.indexFiles(disk.directory());
        Files.delete(files.get(random.nextInt(files.size())));
    }

    private static void replaceJournal(SimulatedDisk disk) throws IOException {
        NodeDataDirectories.delete(disk.journal());
        assertDoesNotThrow(() -> new SimulatedJournal(disk.journal()));
    }

    private void leaveBehind(SimulatedNode node) throws Exception {
        cluster.nodes().forEach(each -> each.losePowerAfter(-1));
        node.losePower();
        cluster.loadUpTo(BULK_LENGTH);
        cluster.await(
                () -> {},
                "no node purges its log",
                () -> cluster.nodes().stream()
                        .allMatch(other -> other == node
                                || other.isUp() && other.status().log().start() > 0));
    }

    /** Hits the node that copies, its source or the leader, between two files or during the confirmation. */
    private void interruptCopy() throws Exception {
        for (int round = 0; round < 140 && copying == null; round++) {
            faults.restartNodes();
            cluster.run(POLL_NS, () -> copying != null);
        }
        cluster.run(random.nextInt(1 << random.nextInt(24, 30)), () -> false);
        int kind = random.nextInt(3);
        if (kind == 0 && copying != null && copying.isAlive()) {
            cluster.trace(copying.id, "fault: power loss during its copy");
            copying.losePower();
        } else if (kind == 1) {
            cluster.nodes().stream().filter(SimulatedNode::isServing).forEach(SimulatedNode::stepDown);
        } else {
            faults.injectSoon();
        }
        copying = null;
    }
}
