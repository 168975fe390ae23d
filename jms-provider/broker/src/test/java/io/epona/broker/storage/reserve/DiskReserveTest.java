package io.epona.broker.storage.reserve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskReserveTest {
    private static final int SEGMENT = 64 * 1024;
    private static final int OVERHEAD = 80;

    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);
    private final DiskReserve reserve = effects.reserve();
    private long position;

    /** How far the log can grow. If a follower's disk is the limit, this is not the end of a segment. */
    private long end = 8L * SEGMENT;

    @BeforeEach
    void open() {
        effects.open((Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Journal.class},
                (_, method, arguments) -> answer(method.getName(), arguments)));
    }

    private Object answer(String method, Object[] arguments) {
        long base = position / SEGMENT * SEGMENT;
        return switch (method) {
            case "segmentLength" -> SEGMENT;
            case "segment" -> new JournalSegment("", base, SEGMENT, 0);
            case "appendPosition", "logLength", "liveLength", "commit" -> position;
            case "capacity" -> end;
            case "freeLength" -> end - position;
            case "isFull" -> end - base < 4L * SEGMENT;
            case "hasRoomFor" -> position + (long) arguments[0] <= end - 2L * SEGMENT;
            case "claim" -> NioBuffer.growable(SEGMENT);
            case "claimOffset", "endGroup" -> 0;
            default -> throw new UnsupportedOperationException(method);
        };
    }

    private void append(int length) {
        long rest = SEGMENT - position % SEGMENT;
        position += (length + OVERHEAD > rest ? rest : 0) + length + OVERHEAD;
    }

    @ParameterizedTest
    @CsvSource({"1, 33000", "2, 22000", "3, 17000", "3, 21600", "50, 1000"})
    void shouldBeginOnlyACopyThatFits(int count, int length) {
        int begun = 0;
        for (end = SEGMENT; end <= 2 * SEGMENT; end += SEGMENT / 16) {
            for (int start = 0; start < SEGMENT; start += 1_000) {
                position = start;
                if (reserve.admit(DiskUse.SEGMENT_COPY, count, (long) count * (length + OVERHEAD))) {
                    begun++;
                    for (int i = 0; i < count; i++) {
                        assertTrue(reserve.admit(DiskUse.COPY, 1, length), "start=" + start + " end=" + end);
                        append(length);
                    }
                }
            }
        }
        assertTrue(begun > 0);
    }

    @Test
    void shouldCopyAWholeSegmentIntoTheLastEmptyOne() {
        end = 2 * SEGMENT;
        position = SEGMENT - 2_000;

        assertTrue(reserve.admit(DiskUse.SEGMENT_COPY, 8, SEGMENT));
    }

    @ParameterizedTest
    @CsvSource({"1, 33000, 1", "3, 33000, 1", "2, 22000, 1", "500, 10, 1", "20, 10, 900"})
    void shouldKeepAGroupOutOfTheReserve(int count, int length, int queues) {
        int admitted = 0;
        for (int start = 0; start < end; start += 1_000) {
            position = start;
            if (reserve.admit(DiskUse.ACCEPTED_SENDS, count, (long) count * length, (long) count * queues)) {
                admitted++;
                for (int i = 0; i < count; i++) {
                    append(length + queues * Integer.BYTES);
                }
                assertTrue(position <= end - 2 * SEGMENT, "start=" + start);
            }
        }
        assertTrue(admitted > 0);
    }

    @Test
    void shouldAssertThatTheSameTurnHasAdmittedAMessage() {
        ReservePause pause = effects.newPause(() -> {});
        pause.beginTurn();
        assertTrue(reserve.admit(DiskUse.MESSAGES, 1, 1));
        assertEquals(position, writeMessage());
        pause.endTurn();

        assertTrue(reserve.admit(DiskUse.DEFINITIONS, 1, 1));
        assertFalse(reserve.admit(DiskUse.MESSAGES, 2, end));

        assertThrows(AssertionError.class, this::writeMessage);
    }

    private long writeMessage() {
        return effects.messageRelocatedAsSent(1, false, new IntArrayList(), StoredMessage.of(new byte[1]));
    }
}
