package io.epona.amqp.message;

import static io.epona.amqp.message.AmqpBytes.NOW_MS;
import static io.epona.amqp.message.AmqpBytes.encode;
import static io.epona.amqp.message.AmqpBytes.store;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.junit.jupiter.api.Test;

class PayloadTest {
    @Test
    void shouldWriteAnyRange() {
        byte[] all = {1, 2, 3, 4, 5, 6, 7};
        Payload payload = new Payload(Arrays.copyOf(all, 3), ByteBuffer.wrap(all, 3, 4));

        for (int from = 0; from <= all.length; from++) {
            for (int to = from; to <= all.length; to++) {
                ByteBuf out = Unpooled.buffer();
                payload.writeTo(out, from, to - from);
                assertArrayEquals(Arrays.copyOfRange(all, from, to), ByteBufUtil.getBytes(out));
            }
        }
    }

    @Test
    void shouldShareTheBodyWithTheStoredMessage() throws Exception {
        byte[] stored = store(encode(new Data(new byte[10_000])));

        Payload payload = new EponaToAmqp(true, false).convert(stored, 1, NOW_MS);
        stored[stored.length - 1] = 7;

        assertEquals(7, payload.join().get(payload.length() - 1));
    }

    @Test
    void shouldCountTheWholeStoredMessageThatItKeeps() throws Exception {
        byte[] stored = store(encode(new AmqpSequence<>(Collections.nCopies(1_000, true))));

        Payload payload = new EponaToAmqp(false, false).convert(stored, 1, NOW_MS);

        assertTrue(stored.length > 10 * payload.length());
        assertTrue(payload.heldBytes() >= stored.length);
    }
}
