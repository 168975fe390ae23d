package io.epona.journal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JournalTailCacheTest {
    private static final int REGULAR_LENGTH = 4096;
    private static final int SPARE_LENGTH = 256 * 1024;

    private final JournalTailCache cache = new JournalTailCache(REGULAR_LENGTH, 0, SPARE_LENGTH);
    private long position;

    /** Appends a record in a buffer of its own. All earlier ones are durable. */
    private JournalWriteBuffer append(int length) {
        JournalWriteBuffer buffer = cache.add(0, Integer.MAX_VALUE, 0, position, length, position);
        assertTrue(buffer.remaining() >= length);
        buffer.advance(length);
        position += length;
        return buffer;
    }

    @Test
    void shouldReuseBuffersForLongRecordsOfSimilarLength() {
        Set<JournalWriteBuffer> used = new HashSet<>();

        for (int i = 0; i < 100; i++) {
            used.add(append(100_000 + i));
            cache.endBatch();
        }

        assertEquals(3, used.size());
    }

    @Test
    void shouldKeepALongRecordReadableUntilTheBatchEnds() {
        JournalWriteBuffer first = append(100_000);

        for (int i = 0; i < 5; i++) {
            assertNotSame(first, append(100_000));
        }

        assertSame(first, cache.find(0));
    }

    @Test
    void shouldKeepOnlyTheLatestSparesThatFitTheLimit() {
        SpareWriteBuffers spares = new SpareWriteBuffers(REGULAR_LENGTH, SPARE_LENGTH);
        JournalWriteBuffer regular = spares.take(REGULAR_LENGTH);
        JournalWriteBuffer first = spares.take(SPARE_LENGTH / 2);
        JournalWriteBuffer second = spares.take(SPARE_LENGTH / 2);

        spares.add(regular);
        spares.add(first);
        spares.add(second);
        spares.add(spares.take(SPARE_LENGTH / 2 + 1));

        assertNotSame(regular, spares.take(REGULAR_LENGTH));
        assertSame(second, spares.take(SPARE_LENGTH / 2));
        assertSame(first, spares.take(SPARE_LENGTH / 2));
    }
}
