package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.LocalCluster.Spot;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.testing.Extended;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages copies of a real Raft log, which was taken while it was open, as a crash leaves it. */
@Extended
class RaftLogFilesTest {
    private static final int SECTOR = 512;

    @TempDir
    private Path directory;

    private Path original;
    private Path files;
    private Spot last;
    private long end;
    private int copies;

    /** The last frames cross the first mebibyte, where Aeron's own recovery crashes. */
    @BeforeEach
    void takeLog() throws IOException {
        try (LocalCluster cluster = new LocalCluster(directory)) {
            cluster.setNetwork(new NetworkSettings(8_192, "", null, true));
            cluster.start(0, 1, 2);
            cluster.send("early", "x".repeat(LocalCluster.MIB - 30_000), "marker" + "y".repeat(40_000));
            int follower = (cluster.awaitHealthy() + 1) % 3;
            original = directory.resolve("original");
            LocalCluster.copy(cluster.settings(follower).directory(), original);
        }
        end = new RaftLogStartupRepair(original).verify().end();
        fresh();
    }

    private void fresh() throws IOException {
        if (files != null) {
            NodeDataDirectories.delete(files);
        }
        files = directory.resolve("copy" + copies++);
        LocalCluster.copy(original, files);
        last = Spot.find(files.resolve("archive"), "marker");
    }

    private void cut(long offset, boolean isToKeepLength) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(last.file().toFile(), "rw")) {
            long length = file.length();
            file.setLength(offset);
            file.setLength(isToKeepLength ? length : offset);
        }
    }

    private long recover(long journalEnd) throws IOException {
        return new RaftLogStartupRepair(files)
                .recover(BatchId.START, journalEnd)
                .extent()
                .end();
    }

    private void assertDamage(long journalEnd) throws IOException {
        assertEquals(
                NodeResyncReason.RAFT_STATE_LOST,
                assertThrows(NodeResyncRequiredException.class, () -> recover(journalEnd))
                        .reason());
        fresh();
    }

    /** An fsync alone would not write pages whose write-back has failed. */
    @Test
    void shouldWriteAgainWhatAFailedFsyncMayHaveLeftInThePageCache() throws IOException {
        // The first recovery replaces the catalog, to close the log.
        recover(0);

        Map<Path, Long> synced = FileWrites.syncedBy(() -> recover(0), directory);

        // On a disk with ample room, the rest of the file is zero-filled too.
        long zerosLength = synced.get(last.file()) - LocalCluster.MIB;
        assertTrue(zerosLength == 0 || zerosLength == NodeSettings.LOG_FILE_LENGTH - end, synced::toString);
        for (Path index : RaftLogStartupRepair.indexFiles(files)) {
            assertTrue(synced.getOrDefault(index, 0L) > 0, () -> index + " is not in " + synced);
        }
        assertEquals(end, new RaftLogStartupRepair(files).verify().end());
    }

    @Test
    void shouldTruncateATornWriteAndDistinguishItFromCorruption() throws IOException {
        assertEquals(end, recover(end));
        cut(end - SECTOR, true);
        assertDamage(0);

        for (long tear = last.offset() / SECTOR * SECTOR; tear < last.offset() + 40_000; tear += 9 * SECTOR) {
            cut(tear, true);
            long recovered = recover(0);
            assertTrue(recovered <= tear && recovered > tear - 8_192, "tear=" + tear + " end=" + recovered);
            assertEquals(recovered, new RaftLogStartupRepair(files).verify().end());
            fresh();
        }

        cut(last.offset() / SECTOR * SECTOR, true);
        assertDamage(end);
        cut(last.offset(), false);
        assertDamage(0);
        last.flipBit();
        assertDamage(0);
        Spot.find(files.resolve("archive"), "early").flipBit();
        assertDamage(0);
        Spot.find(files.resolve("archive"), "aeron:").flipBit();
        assertDamage(0);
        for (Path index : RaftLogStartupRepair.indexFiles(Path.of(""))) {
            Files.write(files.resolve(index), new byte[3]);
            assertDamage(end);
            Files.delete(files.resolve(index));
            assertDamage(end);
        }
    }
}
