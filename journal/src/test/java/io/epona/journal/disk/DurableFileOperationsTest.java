package io.epona.journal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileOperationsTest {
    @TempDir
    Path temporary;

    private final List<Path> synced = new ArrayList<>();
    private final DurableFileOperations operations = new DurableFileOperations(synced::add);
    private Path root;

    @BeforeEach
    void findRoot() throws IOException {
        root = temporary.toRealPath();
    }

    @Test
    void shouldSyncTheParentOfEachNewDirectory() throws Exception {
        operations.create(root.resolve("a/b/c"));

        assertTrue(Files.isDirectory(root.resolve("a/b/c")));
        assertEquals(List.of(root.resolve("a/b"), root.resolve("a"), root), synced.subList(0, 3));
    }

    @Test
    void shouldSyncTheParentOfADirectoryLeftByAKilledStart() throws Exception {
        Files.createDirectories(root.resolve("a/b"));

        operations.create(root.resolve("a/b"));

        assertEquals(List.of(root.resolve("a"), root), synced.subList(0, 2));
    }

    @Test
    void shouldFailOnlyWhereItsOwnEntryCannotBeSynced() throws Exception {
        DurableFileOperations foreign = new DurableFileOperations(directory -> {
            if (root.startsWith(directory) && !directory.equals(root)) {
                throw new IOException("Permission denied");
            }
        });
        foreign.create(root.resolve("a/b"));
        DurableFileOperations broken = new DurableFileOperations(_ -> {
            throw new IOException("Input/output error");
        });

        assertThrows(IOException.class, () -> broken.create(root.resolve("c")));
    }

    @Test
    void shouldReplaceAFileBeforeItsDirectoryIsSynced() throws Exception {
        Path draft = Files.writeString(root.resolve("users.new"), "new");
        Path target = Files.writeString(root.resolve("users"), "old");
        List<String> seen = new ArrayList<>();

        new DurableFileOperations(directory -> seen.add(directory + " " + Files.readString(target)))
                .replace(draft, target);

        assertEquals(List.of(root + " new"), seen);
        assertFalse(Files.exists(draft));
    }

    @Test
    void shouldSyncADirectoryBeforeARenameAndItsParentAfter() throws Exception {
        Path unfinished = Files.createDirectory(root.resolve("unfinished"));

        operations.rename(unfinished, root.resolve("journal"));

        assertEquals(List.of(unfinished, root), synced);
        assertTrue(Files.isDirectory(root.resolve("journal")));
    }
}
