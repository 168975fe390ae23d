package io.epona.jms.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.send.ResendBufferArena.MessageCopy;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResendBufferArenaTest {
    private final ResendBufferArena arena = new ResendBufferArena();

    private MessageCopy copy(byte[] bytes) {
        return arena.copyOf(new EncodedMessageSlice(bytes, 0, bytes.length));
    }

    /** Sends a short message and waits for it. Returns the size of the array that it has used. */
    private int sendOne() {
        MessageCopy copy = copy(new byte[100]);
        arena.release(copy);
        return copy.bytes().array().length;
    }

    @Test
    void shouldGrowWithAStreamAndShrinkAfterIt() {
        assertEquals(256, sendOne());

        List<MessageCopy> stream =
                Stream.generate(() -> copy(new byte[100])).limit(2_000).toList();
        stream.forEach(arena::release);

        assertEquals(64 * 1024, sendOne());
        assertEquals(256, IntStream.range(0, 10).map(send -> sendOne()).min().orElseThrow());
    }

    @Test
    void shouldKeepEachCopyIntactUntilItIsReleased() {
        Random random = new Random(Seeds.any());
        List<MessageCopy> copies = new ArrayList<>();
        List<byte[]> originals = new ArrayList<>();

        for (int step = 0; step < 5_000; step++) {
            if (copies.isEmpty() || random.nextBoolean()) {
                byte[] bytes = new byte[1 + random.nextInt(1 << random.nextInt(18))];
                random.nextBytes(bytes);
                originals.add(bytes);
                copies.add(copy(bytes));
            } else {
                int index = random.nextInt(4) == 0 ? random.nextInt(copies.size()) : 0;
                MessageCopy copy = copies.remove(index);
                assertArrayEquals(
                        originals.remove(index),
                        Arrays.copyOfRange(copy.bytes().array(), copy.offset(), copy.offset() + copy.length()));
                arena.release(copy);
            }
        }
    }
}
