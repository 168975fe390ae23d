package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.cluster.files.BootstrapDirectory;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.ResyncDraft;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A draft that outlives its copy is not trusted later. */
@Extended
class LeftoverDraftTest {
    @TempDir
    private Path data;

    private NodeDataDirectories files() {
        return new NodeDataDirectories(0, data.resolve("cluster"), data.resolve("journal"));
    }

    @Test
    void shouldNotResumeFromABootstrapFileThatCouldNotBeMadeDurable() throws IOException {
        BootstrapDirectory bootstrap = files().bootstrap();
        BootstrapFile file = new BootstrapFile(CheckpointFormat.FILE, -1, 0);
        bootstrap.retain(List.of(file));
        Files.writeString(bootstrap.draftOf(file), "not on the disk");
        Files.delete(data.resolve("journal.seed/files"));

        assertThrows(IOException.class, () -> bootstrap.add(file));

        assertFalse(Files.exists(bootstrap.draftOf(file)));
    }

    @Test
    void shouldNotResumeFromTheBootstrapDraftOfAKilledProcess() throws IOException {
        BootstrapFile file = new BootstrapFile(CheckpointFormat.FILE, -1, 0);
        files().bootstrap().retain(List.of(file));
        Files.writeString(files().bootstrap().draftOf(file), "not on the disk");

        assertFalse(Files.exists(files().bootstrap().draftOf(file)));
    }

    @Test
    void shouldWriteOnlyTheFilesOfAnEarlierResyncAgain() throws IOException {
        List<String> names = List.of("journal/0000000000000000.epj", "journal/0000000000100000.epj");
        ResyncDraft interrupted = new ResyncDraft(files());
        interrupted.retain(names);
        Path reused = Files.write(interrupted.draftOf(names.get(0)), new byte[300_000]);
        ResyncDraft resumed = new ResyncDraft(files());
        resumed.retain(names);
        Path fetched = Files.write(resumed.draftOf(names.get(1)), new byte[300_000]);

        Map<Path, Long> synced = FileWrites.syncedBy(resumed::sync, data);

        assertEquals(300_000, synced.get(reused));
        assertEquals(0, synced.get(fetched));
    }

    @Test
    void shouldDeleteAnUnfinishedDraftWhenANodeIsDetached() throws Exception {
        createNodeWithDraft();

        NodeToStandaloneConverter.run(data);

        assertFalse(Files.exists(files().journalDraft()));
    }

    /** The draft would replace the single broker's journal once that starts a new cluster. */
    @Test
    void shouldNotDetachANodeWhoseFilesAreBeingReplaced() throws Exception {
        createNodeWithDraft();
        Files.createFile(files().clusterDraft().resolve("complete"));

        IOException refusal = assertThrows(IOException.class, () -> NodeToStandaloneConverter.run(data));

        assertTrue(refusal.getMessage().contains("start and stop it once"), refusal::toString);
        assertTrue(files().isMember());
    }

    private void createNodeWithDraft() throws Exception {
        EponaBroker.builder()
                .dataDirectory(data)
                .port(0)
                .journal(journal -> journal.segmentLength(4 << 20))
                .start()
                .close();
        files().claimForNewCluster();
        files().createDraft();
    }
}
