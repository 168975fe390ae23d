package io.epona.journal.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileSystemDirectoryTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {8_291, 8_292, 8_293, 10_000, 20_000})
    void shouldLeaveFileUnchangedByWriteBack(int to) throws Exception {
        byte[] content = new byte[10_000];
        new Random(1).nextBytes(content);
        Files.write(directory.resolve("file"), content);

        new FileSystemDirectory(directory).writeBack("file", 100, to, 4096);

        assertArrayEquals(content, Files.readAllBytes(directory.resolve("file")));
    }
}
