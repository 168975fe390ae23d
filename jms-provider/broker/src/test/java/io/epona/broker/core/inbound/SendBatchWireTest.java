package io.epona.broker.core.inbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.SingleThreadedCore;
import io.epona.broker.WireClient;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.settings.DestinationSettings;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.SendBatchEncoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches that no well-behaved client sends, or that are damaged. The model-based test covers the others. */
class SendBatchWireTest {
    private SingleThreadedCore core;
    private SingleThreadedCore.Socket producer;
    private long checksUntilFull = Long.MAX_VALUE;

    @BeforeEach
    void sendFirst() throws Exception {
        core = new SingleThreadedCore(DestinationSettings.DEFAULT, this::fillingUp);
        producer = core.connect("");
        producer.client().send(1, 1, false, "q", "one");
        producer.take();
    }

    @Test
    void shouldConfirmABatchAtOnce() throws Exception {
        send(batch(2, "two", "three", "four"));

        List<NioBuffer> frames = producer.take();
        assertEquals(1, frames.size());
        assertEquals(
                4,
                new SendConfirmedDecoder()
                        .wrapAndApplyHeader(frames.getFirst(), 0, new MessageHeaderDecoder())
                        .sequence());
        assertEquals(List.of("one", "two", "three", "four"), stored());
    }

    @Test
    void shouldSkipTheDuplicatesInAResentBatch() throws Exception {
        send(batch(1, "one", "two", "three"));

        assertEquals(List.of("one", "two", "three"), stored());
    }

    @Test
    void shouldStoreNothingFromADamagedMessageOn() throws Exception {
        byte[] frame = batch(2, "two", "three", "four");
        frame[batch(2, "two", "three").length - 1] ^= 1;

        send(frame);

        assertDisconnected(ErrorCode.DAMAGED_IN_TRANSIT);
        assertEquals(List.of("one", "two"), stored());
    }

    @Test
    void shouldRejectAMessageThatClaimsAnExternalBody() throws Exception {
        byte[] head = new ExternalBody(1, 1_000, 0, true).head(WireClient.message("q", ""));
        NioBuffer frame = NioBuffer.allocate(head.length + 64);
        new SendEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .session(1)
                .sequence(2)
                .checksum(MessageChecksum.of(head, 0, head.length))
                .putMessage(head, 0, head.length);

        producer.send(frame);

        assertDisconnected(ErrorCode.MALFORMED_FRAME);
        assertEquals(List.of("one"), stored());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1, MessageBatch.ENTRY_HEADER_LENGTH})
    void shouldRejectABatchThatDoesNotEndWithAMessage(int extraLength) throws Exception {
        byte[] frame = batch(2, "two", "three");

        send(Arrays.copyOf(frame, frame.length + extraLength));

        assertDisconnected(ErrorCode.MALFORMED_FRAME);
        assertEquals(List.of("one"), stored());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldLimitTheLengthOfABatch(int excess) throws Exception {
        String body = "x".repeat(MessageBatch.MAX_LENGTH - batch(2, "two", "").length + excess);

        send(batch(2, "two", body));

        assertEquals(excess > 0, producer.isClosed());
        assertEquals(excess > 0 ? List.of("one") : List.of("one", "two", body), stored());
    }

    /** The journal's writer may report a full disk between any two checks of the event loop. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void shouldStoreOrRejectEachMessageIfTheDiskFillsMeanwhile(int checks) throws Exception {
        List<String> bodies = List.of("one", "two", "three", "four");
        checksUntilFull = checks;

        send(batch(2, "two", "three", "four"));

        List<String> accepted = new ArrayList<>(bodies);
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : producer.take()) {
            if (header.wrap(frame, 0).templateId() == SendRejectedDecoder.TEMPLATE_ID) {
                long sequence = new SendRejectedDecoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .sequence();
                // Sequence 0 only asks the client to wait for confirmations.
                if (sequence > 0) {
                    accepted.remove(bodies.get((int) sequence - 1));
                }
            }
        }
        checksUntilFull = Long.MAX_VALUE;
        assertEquals(accepted, stored());
    }

    private Journal fillingUp(Journal journal) {
        InvocationHandler handler = (_, method, arguments) ->
                method.getName().equals("isFull") ? checksUntilFull-- <= 0 : method.invoke(journal, arguments);
        return (Journal)
                Proxy.newProxyInstance(Journal.class.getClassLoader(), new Class<?>[] {Journal.class}, handler);
    }

    private static byte[] batch(long sequence, String... bodies) {
        NioBuffer frame = NioBuffer.growable(1024);
        byte[] first = WireClient.message("q", bodies[0]);
        int end = new SendBatchEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .session(1)
                .sequence(sequence)
                .checksum(MessageChecksum.of(first, 0, first.length))
                .putMessage(first, 0, first.length)
                .limit();
        for (int i = 1; i < bodies.length; i++) {
            byte[] next = WireClient.message("q", bodies[i]);
            int start = MessageBatch.putEntryHeader(frame, end, MessageChecksum.of(next, 0, next.length), next.length);
            frame.putBytes(start, next);
            end = start + next.length;
        }
        return Arrays.copyOf(frame.byteArray(), end);
    }

    private void send(byte[] bytes) {
        NioBuffer frame = new NioBuffer();
        frame.wrap(bytes);
        producer.send(frame);
    }

    private void assertDisconnected(ErrorCode code) {
        assertTrue(producer.isClosed());
        NioBuffer frame = producer.take().getFirst();
        assertEquals(
                code.number(),
                new DisconnectDecoder()
                        .wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder())
                        .code());
    }

    private List<String> stored() throws Exception {
        SingleThreadedCore.Socket consumer = core.connect("");
        consumer.client().openQueueConsumer(1, 1, "q").credit(1, 10);
        List<String> bodies = new ArrayList<>();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : consumer.take()) {
            if (header.wrap(frame, 0).templateId() == DeliveryDecoder.TEMPLATE_ID) {
                bodies.add(WireClient.body(new DeliveryDecoder().wrapAndApplyHeader(frame, 0, header)));
            }
        }
        return bodies;
    }
}
