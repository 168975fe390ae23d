package io.epona.tools.inspect;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RawJournalSegmentReaderTest {
    private static final int FIRST = 4096;
    private static final int SECOND = 65_536;

    @Test
    void shouldFindNoRecordInThePartThatARunningBrokerHasTruncated(@TempDir Path directory) throws IOException {
        NioBuffer content = NioBuffer.allocate(2 * SECOND);
        JournalRecordFormat.start(content, FIRST, 1, 0, 100);
        JournalRecordFormat.start(content, SECOND, 1, 0, 100);
        Path file = Files.write(directory.resolve("segment"), content.byteArray());
        try (RawJournalSegmentReader reader = RawJournalSegmentReader.open(file, 0)) {
            assertNotNull(reader.unverifiedRecord(FIRST));

            Files.write(file, new byte[0]);

            assertNull(reader.unverifiedRecord(SECOND));
        }
    }
}
