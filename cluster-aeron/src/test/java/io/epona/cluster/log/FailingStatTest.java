package io.epona.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.shaded.io.aeron.cluster.NodeStateFile;
import io.epona.testing.FailingStat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node neither ignores nor replaces a file that it cannot examine, and does not take that for damage. */
class FailingStatTest {
    private static final int FILE_LENGTH = 256 * 1024;

    @TempDir
    private Path data;

    private Path cluster;

    @BeforeEach
    void createDirectories() throws IOException {
        cluster = data.resolve("cluster");
        Files.createDirectories(RaftLogStartupRepair.agreement(cluster));
        Files.createDirectories(RaftLogStartupRepair.archive(cluster));
    }

    private void assertFails(Path file, Class<? extends Exception> type, Executable action) throws IOException {
        FailingStat failure = new FailingStat(file, data);
        try (failure) {
            assertThrows(type, action);
        }
    }

    @Test
    void shouldKeepTheVote() throws IOException {
        RaftVoteFile.raise(cluster, 7);
        Path agreement = RaftLogStartupRepair.agreement(cluster);
        Path vote = agreement.resolve(NodeStateFile.FILENAME);

        assertFails(vote, IOException.class, () -> RaftVoteFile.read(cluster));
        assertFails(vote, IOException.class, () -> RaftVoteFile.raise(cluster, RaftVoteFile.NONE));
        assertFails(vote, UncheckedIOException.class, () -> new NodeStateFile(agreement.toFile(), true, 0).close());

        assertEquals(7, RaftVoteFile.read(cluster));
    }

    @Test
    void shouldNotFallBackToTheConfiguredMembers() throws IOException {
        Path file = Files.createFile(MembershipStore.file(cluster));

        assertFails(file, IOException.class, new MembershipStore(new MemberList(List.of()), cluster)::load);
    }

    @ParameterizedTest
    @ValueSource(strings = {"agreement/recording.log", "archive/archive.catalog"})
    void shouldNotFindTheLogEmpty(String name) throws IOException {
        assertFails(
                Files.createFile(cluster.resolve(name)), IOException.class, () -> new RaftLogStartupRepair(cluster));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "cluster/node", "cluster/left-behind", "cluster/members", "cluster.joining"})
    void shouldNotOpenTheNodesFiles(String name) throws IOException {
        new NodeDataDirectories(0, cluster, data.resolve("journal")).claim();
        Path file = data.resolve(name);
        if (Files.notExists(file)) {
            Files.createFile(file);
        }

        assertFails(file, IOException.class, new NodeDataDirectories(0, cluster, data.resolve("journal"))::open);
    }

    @Test
    void shouldNotReplaceTheLogsLastFileWithTheSpare() throws IOException {
        Path archive = RaftLogStartupRepair.archive(cluster);
        Path last = Files.createFile(archive.resolve(AeronArchiveRecording.segmentName(0, 0)));
        RaftLogFileSupply supply = new RaftLogFileSupply(
                new FileSystemDirectory(archive),
                new RaftLogSpare.Layout(FILE_LENGTH, FILE_LENGTH),
                FILE_LENGTH,
                () -> 0,
                () -> {});
        supply.prepareFirst();

        try {
            assertFails(
                    last,
                    IOException.class,
                    () -> supply.open(0, 0, FILE_LENGTH).close());
        } finally {
            supply.close();
        }
    }
}
