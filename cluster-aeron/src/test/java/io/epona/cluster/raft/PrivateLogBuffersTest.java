package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.LogBuffers;
import io.aeron.driver.buffer.RawLog;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateLogBuffersTest {
    private static final int TERM_LENGTH = NodeSettings.LOG_TERM_LENGTH;

    @TempDir
    private Path directory;

    @Test
    void shouldGiveEachTermOfEachStreamItsOwnMemoryWithoutADirectory() throws IOException {
        try (PrivateLogBuffers buffers = new PrivateLogBuffers(directory, directory.resolve("zeros"))) {
            NodeDataDirectories.delete(directory);
            try (RawLog written = buffers.newPublication(1, TERM_LENGTH, true);
                    RawLog other = buffers.newImage(2, TERM_LENGTH, true);
                    LogBuffers client = buffers.open(written.fileName())) {
                client.duplicateTermBuffers()[1].putByte(TERM_LENGTH - 1, (byte) 7);

                assertEquals(7, written.sliceTerms()[1].get(TERM_LENGTH - 1));
                assertEquals(0, written.termBuffers()[0].getByte(TERM_LENGTH - 1));
                assertEquals(0, other.termBuffers()[1].getByte(TERM_LENGTH - 1));
            }
        }
    }

    @Test
    void shouldUnmapABufferOnceTheDriverAndAllClientsHaveClosedIt() throws IOException {
        try (PrivateLogBuffers buffers = new PrivateLogBuffers(directory, directory.resolve("zeros"))) {
            RawLog log = buffers.newPublication(1, TERM_LENGTH, true);
            buffers.open(log.fileName()).close();
            assertEquals(1, buffers.reclaim());

            LogBuffers client = buffers.open(log.fileName());
            log.free();
            assertEquals(1, buffers.reclaim());
            assertThrows(IllegalStateException.class, () -> buffers.open(log.fileName()));

            client.close();
            assertEquals(0, buffers.reclaim());
        }
    }
}
