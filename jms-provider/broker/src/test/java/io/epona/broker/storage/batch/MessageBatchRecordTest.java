package io.epona.broker.storage.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageBatchRecordTest {
    private static final Map<Long, String> MESSAGES =
            new TreeMap<>(Map.of(100L, "first message", 101L, "second one", 102L, "third message", 103L, "the fourth"));

    /** The SBE header, the block, two targets, and the size of the entries' group. */
    private static final int SHARED_LENGTH = 8 + 29 + 4 + 2 * 4 + 4;

    private static byte[] encode() {
        return encode(new MessageBatchHeader(100, 7, 40, false, new IntArrayList(new int[] {3, 5}, 2, 0)));
    }

    private static byte[] encode(MessageBatchHeader header) {
        MessageBatchRecordBuilder builder = new MessageBatchRecordBuilder();
        for (String text : MESSAGES.values()) {
            NioBuffer message = wrap(text.getBytes(StandardCharsets.US_ASCII));
            builder.add(message, 0, text.length(), MessageChecksum.of(message, 0, text.length()));
        }
        byte[] body = new byte[builder.encodedLength(header)];
        builder.encode(header, wrap(body), 0);
        return body;
    }

    private static NioBuffer wrap(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        return buffer;
    }

    private static Map<Long, String> salvage(byte[] body) {
        Map<Long, String> found = new TreeMap<>();
        JournalMessageRecord record = new JournalMessageRecord();
        if (record.wrapDamaged(wrap(body), 0, body.length)) {
            while (record.next()) {
                found.put(record.number(), new String(record.stored().bytes(), StandardCharsets.US_ASCII));
            }
        }
        return found;
    }

    @Test
    void shouldKeepTheEncodingOfVersion10() {
        String golden = "1d00150071450a00"
                + "96cc98a06400000000000000070000000000000028000000000000000004000200030000000500000006000400"
                + "2462940b0d0039ff540f1700f085dbab24000b49903c2e00"
                + "2e0000006669727374206d6573736167657365636f6e64206f6e657468697264206d65737361676574686520666f75727468";

        assertEquals(MESSAGES, salvage(HexFormat.of().parseHex(golden)));
        assertEquals(golden.substring(16), HexFormat.of().formatHex(encode()).substring(16));
    }

    private static IntArrayList queues(int... numbers) {
        IntArrayList queues = new IntArrayList();
        IntStream.of(numbers).forEach(queues::addInt);
        return queues;
    }

    private static Map<Long, List<Integer>> salvageTargets(byte[] body) {
        Map<Long, List<Integer>> found = new TreeMap<>();
        JournalMessageRecord record = new JournalMessageRecord();
        if (record.wrapDamaged(wrap(body), 0, body.length)) {
            while (record.next()) {
                MessageTargets targets = record.targets();
                found.put(
                        record.number(),
                        IntStream.range(0, targets.count())
                                .mapToObj(targets::queue)
                                .toList());
            }
        }
        return found;
    }

    @Test
    void shouldKeepTheQueuesOfEachMessageAndNeverYieldWrongOnesAfterAFlippedBit() {
        Map<Long, List<Integer>> expected =
                new TreeMap<>(Map.of(100L, List.of(5), 101L, List.of(5), 102L, List.of(), 103L, List.of(5, 3)));
        BatchTargets targets = new BatchTargets();
        for (IntArrayList each : List.of(queues(5), queues(5), queues(), queues(3, 5))) {
            assertTrue(targets.tryAdd(each));
        }
        byte[] intact = encode(targets.header(100, 7, 40, false));
        assertEquals(expected, salvageTargets(intact));

        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            byte[] body = intact.clone();
            body[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Map<Long, List<Integer>> found = salvageTargets(body);
            assertTrue(expected.entrySet().containsAll(found.entrySet()), "bit=" + bit);
            assertTrue(found.size() >= expected.size() - 2, "bit=" + bit);
        }
    }

    @Test
    void shouldLimitTheQueuesOfMessagesThatDiffer() {
        BatchTargets targets = new BatchTargets();
        targets.tryAdd(queues(IntStream.range(1, BatchTargets.MAX_SELECTIVE).toArray()));

        assertTrue(targets.tryAdd(queues(1)));
        assertTrue(targets.tryAdd(queues(32)));
        assertFalse(targets.tryAdd(queues(1, 33)));
        assertTrue(targets.tryAdd(queues(1, 32)));

        Map<Long, List<Integer>> found = salvageTargets(encode(targets.header(100, 7, 40, false)));
        assertEquals(BatchTargets.MAX_SELECTIVE - 1, found.remove(100L).size());
        assertEquals(Map.of(101L, List.of(1), 102L, List.of(32), 103L, List.of(1, 32)), found);
    }

    @Test
    void shouldFindAMessageByItsNumber() {
        JournalMessageRecord record = new JournalMessageRecord();
        record.wrap(MessageBatchRecord.TYPE, wrap(encode()), 0);

        assertFalse(record.seek(99));
        assertFalse(record.seek(104));
        assertTrue(record.seek(103));
        assertEquals("the fourth", new String(record.stored().bytes(), StandardCharsets.US_ASCII));
        assertFalse(record.hasNext());
    }

    @Test
    void shouldNeverYieldAWrongMessageAndLoseAtMostTwoToAFlippedBit() {
        for (int bit = 0; bit < encode().length * Byte.SIZE; bit++) {
            byte[] body = encode();
            body[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);

            Map<Long, String> found = salvage(body);

            assertTrue(MESSAGES.entrySet().containsAll(found.entrySet()), "bit=" + bit);
            assertTrue(found.size() >= MESSAGES.size() - 2, "bit=" + bit);
        }
    }

    @Test
    void shouldLoseNothingToOneWrongByteInTheSharedFields() {
        for (int at = 0; at < SHARED_LENGTH; at++) {
            for (int error : new int[] {0x01, 0x5A, 0x80, 0xFF}) {
                byte[] body = encode();
                body[at] ^= (byte) error;

                assertEquals(MESSAGES, salvage(body), "at=" + at + " error=" + error);
            }
        }
    }

    @Test
    void shouldNotGuessSharedFieldsWithSeveralWrongBytes() {
        byte[] body = encode();
        body[12] ^= 1;
        body[20] ^= 1;

        assertEquals(Map.of(), salvage(body));
    }

    @Test
    void shouldNeverYieldAWrongMessageOfAZeroedOrTruncatedRecord() {
        for (int length = 0; length < encode().length; length++) {
            byte[] truncated = Arrays.copyOf(encode(), length);
            byte[] zeroed = Arrays.copyOf(truncated, encode().length);

            assertTrue(MESSAGES.entrySet().containsAll(salvage(truncated).entrySet()), "length=" + length);
            assertTrue(MESSAGES.entrySet().containsAll(salvage(zeroed).entrySet()), "length=" + length);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldTakeMessagesUpToItsLimit(int excess) {
        MessageBatchRecordBuilder builder = new MessageBatchRecordBuilder();
        builder.add(NioBuffer.allocate(100), 0, 100, 1);

        assertEquals(excess <= 0, builder.hasRoomFor(MessageBatchRecordBuilder.MAX_MESSAGES_LENGTH - 100 + excess));
    }
}
