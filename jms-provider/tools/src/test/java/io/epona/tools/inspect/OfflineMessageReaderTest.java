package io.epona.tools.inspect;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineMessageReaderTest {
    @Test
    void shouldFindNoMessageInASegmentThatWasDeletedDuringTheScan(@TempDir Path directory) throws IOException {
        try (OfflineMessageReader reader = new OfflineMessageReader(directory, List.of(), null)) {
            assertNull(reader.message(1, 4096));
        }
    }
}
