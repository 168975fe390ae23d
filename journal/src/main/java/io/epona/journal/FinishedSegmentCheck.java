package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Verifies the file of a finished segment without the rest of its journal. */
public final class FinishedSegmentCheck {
    private FinishedSegmentCheck() {}

    /**
     * Blocks until all records are read.
     *
     * @param recordEnd the position where its records end, from the header of the next segment
     * @throws IOException also at the first damage
     */
    public static void run(Path directory, String name, long recordEnd) throws IOException {
        try (DiskFile file = new FileSystemDirectory(directory).openToRead(name)) {
            byte[] bytes = new byte[SegmentHeader.MAX_LENGTH];
            file.read(0, ByteBuffer.wrap(bytes));
            if (!SegmentHeader.isIntact(bytes)
                    || !SegmentHeader.decode(bytes).fileName().equals(name)) {
                throw new IOException("segment header is damaged: file=" + name);
            }
            SegmentHeader header = SegmentHeader.decode(bytes);
            JournalRecordScanner scanner = new JournalRecordScanner(header.journalId());
            JournalRecordView view = new JournalRecordView();
            scanner.open(file, header.basePosition());
            for (long position = header.firstRecordPosition(); position < recordEnd; position += view.recordLength()) {
                if (scanner.find(position, recordEnd) == 0) {
                    throw new IOException("journal is damaged: " + scanner.reason() + " file=" + name + " offset="
                            + (position - header.basePosition()));
                }
                scanner.point(view);
            }
        }
    }
}
