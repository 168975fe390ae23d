package io.epona.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.FailingStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileStatusTest {
    @TempDir
    private Path directory;

    @Test
    void shouldTellTheTypesOfFilesApart() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "abc");
        assertEquals(List.of(file), FileStatus.list(directory));
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);

        assertTrue(
                FileStatus.isRegularFile(link) && FileStatus.isSymbolicLink(link) && FileStatus.isDirectory(directory));
        assertFalse(
                FileStatus.isRegularFile(directory) || FileStatus.isSymbolicLink(file) || FileStatus.isDirectory(file));
        assertEquals(3, FileStatus.size(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "missing/below", "file/below", "file/below/further"})
    void shouldFindAFileAbsent(String name) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Path absent = directory.resolve(name);

        assertFalse(FileStatus.exists(absent));
        assertEquals(0, FileStatus.size(absent));
        assertEquals(List.of(), FileStatus.list(absent));
        assertThrows(IOException.class, () -> FileStatus.listExisting(absent));
        assertEquals(absent.startsWith(file) ? file : directory, FileStatus.nearestExisting(absent));
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/below"})
    void shouldThrowIfAFileCannotBeExamined(String name) throws IOException {
        Path path = directory.resolve(name);
        FailingStat failure = new FailingStat(Files.createDirectory(directory.resolve("data")), directory);

        try (failure) {
            assertThrows(IOException.class, () -> FileStatus.exists(path));
            assertThrows(IOException.class, () -> FileStatus.isDirectory(path));
            assertThrows(IOException.class, () -> FileStatus.isRegularFile(path));
            assertThrows(IOException.class, () -> FileStatus.size(path));
            assertThrows(IOException.class, () -> FileStatus.list(path));
            assertThrows(IOException.class, () -> FileStatus.nearestExisting(path));
        }
    }
}
