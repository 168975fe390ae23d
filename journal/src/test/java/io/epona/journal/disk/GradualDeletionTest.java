package io.epona.journal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class GradualDeletionTest {
    private static final int MIB = 1024 * 1024;

    @TempDir
    Path directory;

    private Path segment;

    @BeforeEach
    void createSegment() throws IOException {
        segment = Files.write(directory.resolve("segment"), new byte[3 * MIB]);
    }

    @Test
    void shouldLeaveOneStepToTheLastClose() throws IOException {
        try (FileChannel reader = FileChannel.open(segment)) {
            new FileSystemDirectory(directory).deleteGradually("segment");

            assertFalse(Files.exists(segment));
            assertEquals(MIB, reader.size());
        }
    }

    @Test
    void shouldKeepTheContentOfAHardLink() throws IOException {
        Path link = Files.createLink(directory.resolve("link"), segment);

        new FileSystemDirectory(directory).deleteGradually("segment");

        assertFalse(Files.exists(segment));
        assertEquals(3 * MIB, Files.size(link));
    }

    @Test
    void shouldKeepTheTargetOfASymbolicLink() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), segment);

        new FileSystemDirectory(directory).deleteGradually("link");

        assertEquals(3 * MIB, Files.size(segment));
    }

    @Test
    void shouldKeepAFileThatWasNotDeleted() throws IOException {
        try (GradualDeletion deletion = new GradualDeletion(segment)) {
            deletion.confirm();
        }

        assertEquals(3 * MIB, Files.size(segment));
    }

    @Test
    void shouldKeepAFileThatWasSetAsideAfterAFailedDeletion() throws IOException {
        GradualDeletion deletion = new GradualDeletion(segment);
        Path kept = Files.move(segment, directory.resolve("kept"));

        deletion.close();

        assertEquals(3 * MIB, Files.size(kept));
    }

    @Test
    void shouldReportAMissingFile() {
        assertThrows(NoSuchFileException.class, () -> new FileSystemDirectory(directory).deleteGradually("other"));
    }
}
