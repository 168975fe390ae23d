package io.epona.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangedBlocksTest {
    private static final int BLOCK = 64 * 1024;

    @TempDir
    private Path directory;

    @Test
    void shouldSendOnlyTheBlocksThatDiffer() throws IOException {
        byte[] content = new byte[8 * BLOCK + 1];
        content[0] = 1;
        content[BLOCK] = 2;
        assertEquals(2, blocksToUpdate(content));
        assertEquals(0, blocksToUpdate(content));
        content[BLOCK] = 0;
        content[8 * BLOCK] = 3;
        assertEquals(2, blocksToUpdate(content));
        assertEquals(0, blocksToUpdate(Arrays.copyOf(content, 3 * BLOCK - 1)));
    }

    private int blocksToUpdate(byte[] content) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        try (RandomAccessFile copy =
                new RandomAccessFile(directory.resolve("copy").toFile(), "rw")) {
            new ChangedBlocks().describe(copy, new DataOutputStream(request));
            new ChangedBlocks()
                    .send(
                            new ByteArrayInputStream(content),
                            content.length,
                            ChangedBlocks.readDescription(input(request)),
                            new DataOutputStream(response),
                            (block, _) -> block.transferTo(response));
            new ChangedBlocks().receive(input(response), copy, directory, (_, _) -> {});
        }
        assertArrayEquals(content, Files.readAllBytes(directory.resolve("copy")));
        return response.size() / BLOCK;
    }

    private static DataInput input(ByteArrayOutputStream bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
    }
}
