package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSettings.BodyContent;
import io.epona.perf.workload.MessageSizeDistribution;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

class BodyPoolTest {
    private static final int LENGTH = 1024;

    private final byte[] body = new byte[LENGTH];

    private static BodyPool pool(BodyContent content) {
        return new BodyPool(new MessageSettings(MessageSizeDistribution.parse("1k"), List.of(4), 0, 0, 0, 0, content));
    }

    @Test
    void shouldNoticeEveryChangedByteAndAnotherMessagesBody() {
        BodyPool pool = pool(BodyContent.RANDOM);
        pool.fill(body, LENGTH, 1, 5);

        assertTrue(pool.matches(body, LENGTH, 1, 5));
        assertFalse(pool.matches(body, LENGTH, 1, 6));
        assertFalse(pool.matches(body, LENGTH, 2, 5));
        for (int at = MessageHeader.LENGTH; at < LENGTH; at++) {
            body[at]++;
            assertFalse(pool.matches(body, LENGTH, 1, 5), "at=" + at);
            body[at]--;
        }
    }

    @Test
    void shouldNoticeEveryChangedByteOfTheHeader() {
        MessageHeader header = new MessageHeader();
        MessageHeader.write(ByteBuffer.wrap(body), 9, 1, 0, 5, 123_456_789);

        assertTrue(header.read(body, LENGTH));
        for (int at = 0; at < MessageHeader.LENGTH; at++) {
            body[at]++;
            assertFalse(header.read(body, LENGTH), "at=" + at);
            body[at]--;
        }
    }

    @Test
    void shouldCompressAsABatchOnlyIfItIsText() {
        assertTrue(compressedShare(pool(BodyContent.RANDOM)) > 0.95);
        assertTrue(compressedShare(pool(BodyContent.TEXT)) < 0.4);
    }

    private double compressedShare(BodyPool pool) {
        ByteBuffer batch = ByteBuffer.allocate(100 * LENGTH);
        for (int sequence = 0; batch.hasRemaining(); sequence++) {
            pool.fill(body, LENGTH, 0, sequence);
            batch.put(body);
        }
        Deflater deflater = new Deflater();
        deflater.setInput(batch.array());
        deflater.finish();
        int length = deflater.deflate(new byte[2 * batch.capacity()]);
        deflater.end();
        return (double) length / batch.capacity();
    }
}
