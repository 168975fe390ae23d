package io.epona.system.jms.integrity;

import io.epona.journal.segment.JournalRecordChecksum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Ways to damage the record in a journal's first segment that holds a text. Offsets are those of the manual. */
public enum DiskDamage {
    /** The text's first letter becomes X. */
    BODY,
    /** The record's length is wrong, and yet within the segment. */
    LENGTH,
    /** Like {@link #BODY}, but with a valid record checksum: the message was corrupted before it was written. */
    MESSAGE;

    private static final String FIRST_SEGMENT = "journal/0000000000000000.epj";
    private static final int FIRST_RECORD = 72;
    private static final int JOURNAL_ID = 24;

    /** The journal may be open, as long as the record has been written. */
    public void apply(Path dataDirectory, String text) throws IOException {
        change(dataDirectory, text, (bytes, start, at) -> {
            int length = length(bytes, start);
            if (this == LENGTH) {
                bytes.putInt(start + 4, bytes.getInt(start + 4) + 512);
            } else {
                bytes.put(at, (byte) 'X');
            }
            if (this == MESSAGE) {
                JournalRecordChecksum checksum = new JournalRecordChecksum(bytes.getLong(JOURNAL_ID));
                bytes.putInt(start, checksum.compute(bytes.duplicate(), start, length, start));
            }
        });
    }

    /** Flips a bit at each of these offsets from the start of the record. */
    static void flip(Path dataDirectory, String text, int bit, int... offsets) throws IOException {
        change(dataDirectory, text, (bytes, start, _) -> {
            for (int offset : offsets) {
                bytes.put(start + offset, (byte) (bytes.get(start + offset) ^ 1 << bit));
            }
        });
    }

    private interface Change {
        void apply(ByteBuffer segment, int recordOffset, int textOffset);
    }

    private static void change(Path dataDirectory, String text, Change change) throws IOException {
        Path file = dataDirectory.resolve(FIRST_SEGMENT);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
        int at = new String(bytes.array(), StandardCharsets.ISO_8859_1).indexOf(text);
        if (at < 0) {
            throw new IllegalStateException("text is not in the first segment: " + text);
        }
        int start = FIRST_RECORD;
        while (start + length(bytes, start) <= at) {
            start += length(bytes, start);
        }
        int length = length(bytes, start);
        change.apply(bytes, start, at);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(bytes.slice(start, length), start);
        }
    }

    /** Whether a text has reached the first segment's file. */
    public static boolean isWritten(Path dataDirectory, String text) {
        try {
            return Files.readString(dataDirectory.resolve(FIRST_SEGMENT), StandardCharsets.ISO_8859_1)
                    .contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int length(ByteBuffer bytes, int start) {
        return 24 + bytes.getInt(start + 4) + 7 & -8;
    }
}
