package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.system.fault.Fault.Needs;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The files of one node are damaged, lost or replaced by older ones while it is down. */
final class StorageFaults {
    private static final int SECTOR_SIZE = 512;
    private static final int MARKER_REPEATS = 2_000;
    private static final int BULK_STEP_MIB = 4;
    private static final int MAX_STALE_MIB = 24;
    private static final long VERIFY_INTERVAL_MS = 1_000;

    private StorageFaults() {}

    @FunctionalInterface
    private interface Damage {
        /** Returns what was done. The offset is that of a byte in use. */
        String apply(RandomAccessFile file, int offset, Random random) throws IOException;
    }

    static List<Fault> all() {
        List<Fault> faults = new ArrayList<>(List.of(
                new Fault("torn-write", Needs.PROCESSES, StorageFaults::tearWrite),
                new Fault("wiped-disk", Needs.PROCESSES, StorageFaults::wipe),
                new Fault("stale-disk", Needs.PROCESSES, StorageFaults::restoreOldCopy)));
        for (FileKind kind : FileKind.values()) {
            faults.add(
                    new Fault("flip-" + kind.label(), Needs.PROCESSES, rig -> damage(rig, kind, StorageFaults::flip)));
            faults.add(new Fault(
                    "truncate-" + kind.label(), Needs.PROCESSES, rig -> damage(rig, kind, StorageFaults::truncate)));
        }
        return faults;
    }

    private static String flip(RandomAccessFile file, int offset, Random random) throws IOException {
        int bit = random.nextInt(Byte.SIZE);
        file.seek(offset);
        int value = file.read();
        file.seek(offset);
        file.write(value ^ 1 << bit);
        return "bit " + bit + " flipped";
    }

    private static String truncate(RandomAccessFile file, int offset, Random random) throws IOException {
        file.setLength(offset);
        return "truncated";
    }

    private static void damage(FaultTestCluster rig, FileKind kind, Damage damage) throws Exception {
        // Only a leader writes checkpoints.
        ClusterNodeProcess node = kind == FileKind.CHECKPOINT ? rig.leader() : rig.anyNode();
        if (kind.files(node).isEmpty()) {
            createFiles(rig, node, kind);
        }
        node.kill();
        List<Path> files = new ArrayList<>(kind.files(node));
        int offset = -1;
        Path path = null;
        // The newest file matters most to a start. One that is prepared for later use may be empty.
        while (offset < 0) {
            assertFalse(files.isEmpty(), "nothing to damage: " + node + " kind=" + kind);
            path = files.remove(rig.random.nextBoolean() ? files.size() - 1 : rig.random.nextInt(files.size()));
            offset = usedOffset(Files.readAllBytes(path), rig.random);
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            node.note(damage.apply(file, offset, rig.random) + ": file=" + node.data.relativize(path) + " offset="
                    + offset);
        }
        node.start();
        if (kind == FileKind.SEGMENT) {
            awaitIntactJournal(rig, node);
        }
    }

    /** Snapshots and checkpoints come with traffic. */
    private static void createFiles(FaultTestCluster rig, ClusterNodeProcess node, FileKind kind) {
        rig.cluster.await(node + " has a file of kind " + kind, () -> {
            rig.traffic.pass(BULK_STEP_MIB);
            return !kind.files(node).isEmpty();
        });
    }

    /** The offset of a random byte that is not zero, since files are allocated ahead; -1 if there is none. */
    private static int usedOffset(byte[] bytes, Random random) {
        long count = IntStream.range(0, bytes.length).filter(i -> bytes[i] != 0).count();
        return IntStream.range(0, bytes.length)
                .filter(i -> bytes[i] != 0)
                .skip((long) (random.nextDouble() * count))
                .findFirst()
                .orElse(-1);
    }

    /** Damage that stayed unnoticed would add up to that of a majority. It ends with a resync, or with its segment. */
    private static void awaitIntactJournal(FaultTestCluster rig, ClusterNodeProcess node) {
        rig.cluster.await("the journal of " + node + " verifies", () -> {
            rig.cluster.hold(VERIFY_INTERVAL_MS);
            return NodeJournalChecks.verify(node).exitCode() == 0;
        });
    }

    /**
     * A power loss cuts the leader's last write short. The write is of a message that is sent while both followers are
     * paused, and they are killed without waking, so neither that message nor anything behind it was confirmed.
     */
    private static void tearWrite(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess leader = rig.leader();
        String marker = String.format("torn%016x", System.nanoTime());
        String text = marker.repeat(MARKER_REPEATS);
        int depth = rig.random.nextInt(text.length() - SECTOR_SIZE);
        for (ClusterNodeProcess follower : rig.cluster.others(leader)) {
            follower.pause();
        }
        CompletableFuture<Void> send = CompletableFuture.runAsync(() -> rig.traffic.send("torn", text));
        rig.cluster.hold(rig.heartbeatTimeoutMs / 4);
        ClusterNodeProcess.kill(rig.cluster.nodes);
        tear(leader, marker, depth);
        for (ClusterNodeProcess node : rig.cluster.nodes) {
            node.start();
        }
        rig.cluster.await("the torn send is repeated", send::isDone);
        send.join();
        rig.traffic.expect("torn", List.of(text));
    }

    /** Zeroes the Raft log from a sector boundary that lies about {@code depth} bytes behind the first marker. */
    private static void tear(ClusterNodeProcess node, String marker, int depth) throws IOException {
        boolean isTorn = false;
        for (Path path : FileKind.RAFT_LOG.files(node)) {
            String content = Files.readString(path, StandardCharsets.ISO_8859_1);
            int start = content.indexOf(marker);
            if (isTorn || start >= 0) {
                int end = Math.min(start + depth, content.lastIndexOf(marker));
                int offset = isTorn ? 0 : (end / SECTOR_SIZE + 1) * SECTOR_SIZE;
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.setLength(offset);
                    file.setLength(content.length());
                }
                node.note("zeroed: file=" + node.data.relativize(path) + " offset=" + offset);
                isTorn = true;
            }
        }
        if (!isTorn) {
            node.note("nothing torn, the message had not reached the Raft log");
        }
    }

    private static void wipe(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        node.kill();
        SystemCommands.deleteTree(node.data);
        node.note("data deleted");
        node.start();
    }

    /** As when a virtual machine is reset to a snapshot. The copy may be of an earlier term. */
    private static void restoreOldCopy(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess node = rig.follower();
        Path copy = node.disk.resolve("old");
        node.pause();
        SystemCommands.copyTree(node.data, copy);
        node.resume();
        rig.traffic.pass(rig.random.nextInt(MAX_STALE_MIB));
        rig.cluster.awaitRejoin();
        if (rig.random.nextInt(3) == 0) {
            ProcessFaults.KILL_LEADER.action().inject(rig);
            rig.cluster.awaitRejoin();
        }
        node.kill();
        SystemCommands.deleteTree(node.data);
        Files.move(copy, node.data);
        node.note("old copy restored");
        // The node cannot know that it has forgotten entries. If it voted now, it could elect one that lacks them.
        rig.awaitProgress();
        node.start();
    }
}
