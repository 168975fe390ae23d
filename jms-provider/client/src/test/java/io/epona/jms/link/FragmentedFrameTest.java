package io.epona.jms.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DeliveryEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FragmentedFrameTest implements FragmentedFrame.Listener {
    private static final int INLINE = FragmentedFrame.INLINE_LENGTH;
    private static final int FIELDS_LENGTH =
            Protocol.HEADER_LENGTH + DeliveryEncoder.BLOCK_LENGTH + DeliveryEncoder.messageHeaderLength();

    private final Random random = new Random(Seeds.any());
    private final List<Runnable> threads = new ArrayList<>();
    private LargeArrayAllocator allocator = new LargeArrayAllocator(threads::add);
    private byte[] message;
    private NioBuffer frame;
    private FragmentedFrame stream;
    private int writtenLength;
    private DirectBuffer receivedBuffer;
    private FragmentedFrame.Message receivedMessage;
    private int exhaustedCount;

    @Override
    public void onReassembled(DirectBuffer buffer, int frameLength, FragmentedFrame.Message whole) {
        assertNull(receivedBuffer, "second call");
        assertEquals(frame.capacity(), frameLength);
        receivedBuffer = buffer;
        receivedMessage = whole;
    }

    @Override
    public void onHeapExhausted(int frameLength) {
        exhaustedCount++;
    }

    @ParameterizedTest
    @ValueSource(ints = {INLINE - 1, INLINE, INLINE + 1})
    void shouldUseAThreadOnlyForALongMessage(int length) {
        begin(length, 0);
        writeUpTo(1_000);
        assertEquals(length > INLINE ? 1 : 0, threads.size());

        threads.forEach(Runnable::run);
        writeUpTo(frame.capacity());

        assertDelivered();
    }

    @Test
    void shouldPauseTheSenderWhileTooMuchHasArrivedBeforeTheArray() {
        begin(3 * INLINE, 0);
        writeUpTo(INLINE - 1);
        assertFalse(stream.isBusy());
        writeUpTo(INLINE);
        assertTrue(stream.isBusy());

        threads.forEach(Runnable::run);
        assertFalse(stream.isBusy());
        writeUpTo(frame.capacity());

        assertDelivered();
    }

    @Test
    void shouldCompleteAFrameThatArrivesBeforeItsArray() {
        begin(2 * INLINE, 0);

        writeUpTo(frame.capacity());

        assertDelivered();
    }

    @Test
    void shouldPassOnAFrameWholeIfItDoesNotEndWithItsMessage() {
        begin(2 * INLINE, 1);
        writeUpTo(1_000);
        threads.forEach(Runnable::run);

        writeUpTo(frame.capacity());

        assertNull(receivedMessage);
        assertArrayEquals(frame.byteArray(), receivedBuffer.byteArray());
    }

    @Test
    void shouldShareOneThreadBetweenFramesAndStartAnotherOnceItHasEnded() {
        for (int i = 0; i < 3; i++) {
            begin(2 * INLINE, 0);
            writeUpTo(INLINE);
        }
        assertEquals(1, threads.size());
        threads.remove(0).run();
        assertFalse(stream.isBusy());

        begin(2 * INLINE, 0);
        writeUpTo(1_000);

        assertEquals(1, threads.size());
    }

    @Test
    void shouldAllocateItselfIfThereIsNoThread() {
        allocator = new LargeArrayAllocator(task -> {
            throw new OutOfMemoryError("unable to create native thread");
        });
        begin(2 * INLINE, 0);

        writeUpTo(INLINE);
        assertFalse(stream.isBusy());
        writeUpTo(frame.capacity());

        assertDelivered();
    }

    private void begin(int length, int trailingLength) {
        message = new byte[length];
        random.nextBytes(message);
        frame = NioBuffer.allocate(FIELDS_LENGTH + length + trailingLength);
        new DeliveryEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .deliveryId(7)
                .putMessage(message, 0, length);
        stream = new FragmentedFrame(frame.capacity(), allocator, this);
        writtenLength = 0;
    }

    /** The fields arrive in pieces of a few bytes. */
    private void writeUpTo(int end) {
        while (writtenLength < end) {
            int length = Math.min(end - writtenLength, 1 + random.nextInt(writtenLength < 500 ? 40 : 16_384));
            stream.write(frame, writtenLength, length);
            writtenLength += length;
        }
    }

    private void assertDelivered() {
        DeliveryDecoder fields =
                new DeliveryDecoder().wrapAndApplyHeader(receivedBuffer, 0, new MessageHeaderDecoder());
        assertEquals(7, fields.deliveryId());
        assertArrayEquals(message, receivedMessage.bytes());
        assertEquals(MessageChecksum.of(message, 0, message.length), receivedMessage.checksum());
        assertEquals(0, exhaustedCount);
    }
}
