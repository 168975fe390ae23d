package io.epona.protocol.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The encoders that are generated from the schema are the reference. */
class MessageCodecTest {
    private static final byte[] BODY = {1, 2, 3};
    private static final byte[] ENVELOPE = {9, 8};

    /** The length of a message without any content. */
    private static final int OVERHEAD = 56;

    private static NioBuffer wrap(byte[] array) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(array);
        return buffer;
    }

    private static MessageWriter writeUpToBody(NioBuffer buffer, int offset) {
        return new MessageWriter()
                .begin(buffer, offset, MessageWriter.NO_LIMIT)
                .persistent(true)
                .grouped(true)
                .durability(Durability.OS)
                .priority(7)
                .bodyKind(BodyKind.BYTES.value())
                .destinationKind(DestinationKind.TOPIC)
                .timestampMs(true, 1)
                .expirationMs(2)
                .deliveryTimeMs(3)
                .putText(MessagePart.DESTINATION, "orders")
                .put(MessagePart.MESSAGE_ID, Utf8.encode("ID:1"))
                .putText(MessagePart.TYPE, "")
                .beginValues(MessagePart.PROPERTIES, 2)
                .putValue(Utf8.encode("a"), -1)
                .putValue(TypedValue.of("b", "text"))
                .putEnvelope(ENVELOPE, 0, ENVELOPE.length)
                .endValues();
    }

    private static byte[] referenceValues() {
        NioBuffer buffer = NioBuffer.allocate(256);
        ValuesEncoder values = new ValuesEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        ValuesEncoder.EntriesEncoder entries = values.entriesCount(2);
        entries.next().kind(ValueKind.INT).bits(-1).name("a").putContent(BODY, 0, 0);
        entries.next().kind(ValueKind.TEXT).bits(0).name("b").putContent(Utf8.encode("text"), 0, 4);
        return Arrays.copyOf(buffer.byteArray(), values.limit());
    }

    private static byte[] reference() {
        byte[] values = referenceValues();
        byte[] properties = ByteBuffer.allocate(values.length + ENVELOPE.length)
                .put(values)
                .put(ENVELOPE)
                .array();
        NioBuffer buffer = NioBuffer.allocate(256);
        MessageEncoder message = new MessageEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        message.flags().persistent(true).grouped(true).asksForOs(true);
        message.flags().hasTimestamp(true).hasMessageId(true).hasType(true).hasBody(true);
        message.priority((short) 7).bodyKind(BodyKind.BYTES).destinationKind(DestinationKind.TOPIC);
        message.timestampMs(1).expirationMs(2).deliveryTimeMs(3);
        message.destination("orders").messageId("ID:1");
        message.correlationId("").jmsType("").replyTo("");
        message.putProperties(properties, 0, properties.length).putBody(BODY, 0, BODY.length);
        return Arrays.copyOf(buffer.byteArray(), message.limit());
    }

    private static List<Object> read(ValueReader reader) {
        List<Object> read = new ArrayList<>();
        while (reader.next()) {
            read.add(reader.name() + "=" + reader.value());
        }
        return read;
    }

    @Test
    void shouldWriteTheLayoutOfTheSchemaOverWhateverTheBufferHeld() {
        byte[] used = new byte[256];
        Arrays.fill(used, (byte) -1);

        int length = writeUpToBody(wrap(used), 5).put(MessagePart.BODY, BODY).finish();

        assertArrayEquals(reference(), Arrays.copyOfRange(used, 5, 5 + length));
        assertArrayEquals(reference(), writeUpToBody(wrap(used), 9).finishInArray(ByteBuffer.wrap(BODY)));
        assertArrayEquals(
                referenceValues(), TypedValue.encodeAll(List.of(TypedValue.of("a", -1), TypedValue.of("b", "text"))));
    }

    @Test
    void shouldReadTheLayoutOfTheSchemaOnAndOffTheHeap() {
        byte[] encoded = reference();
        for (NioBuffer buffer : List.of(NioBuffer.allocate(256), NioBuffer.allocateDirect(256))) {
            buffer.putBytes(3, encoded);
            EncodedMessage message = new EncodedMessage();

            message.wrapValid(buffer, 3, encoded.length);

            assertTrue(message.has(MessagePart.DESTINATION, Utf8.encode("orders")));
            assertFalse(message.has(MessagePart.DESTINATION, Utf8.encode("orderz")));
            assertTrue(message.has(MessagePart.TYPE));
            assertFalse(message.has(MessagePart.CORRELATION_ID));
            assertEquals(List.of("a=-1", "b=text"), read(message.properties(new ValueReader())));
            assertArrayEquals(referenceValues(), message.propertyValues());
            assertArrayEquals(BODY, message.bytes(MessagePart.BODY));
        }
    }

    @Test
    void shouldNotReadBeyondTheGivenLengthEvenIfTheBufferGoesOn() {
        NioBuffer message = wrap(reference());
        NioBuffer values = wrap(referenceValues());

        for (int i = 0; i < message.capacity(); i++) {
            int length = i;
            assertThrows(MalformedMessageException.class, () -> new EncodedMessage().wrapValid(message, 0, length));
        }
        for (int i = 1; i < values.capacity(); i++) {
            int length = i;
            assertThrows(MalformedMessageException.class, () -> read(new ValueReader().wrap(values, 0, length)));
        }
    }

    @Test
    void shouldKeepTheFieldsOfALaterVersionInACopy() {
        byte[] encoded = reference();
        int blockEnd = FixedFields.LENGTH;
        ByteBuffer later = ByteBuffer.allocate(encoded.length + 8).put(encoded, 0, blockEnd);
        later.putInt(-1).put(encoded, blockEnd, encoded.length - blockEnd).putInt(-2);
        later.put(0, (byte) (MessageEncoder.BLOCK_LENGTH + Integer.BYTES));
        EncodedMessage source = EncodedMessage.of(wrap(later.array()), 0, later.capacity());
        NioBuffer copy = NioBuffer.growable(1);

        int length = new MessageWriter()
                .beginCopy(copy, source)
                .putText(MessagePart.DESTINATION, "Orders")
                .finishCopy(source);

        later.put(source.offset(MessagePart.DESTINATION), (byte) 'O');
        assertArrayEquals(later.array(), Arrays.copyOf(copy.byteArray(), length));
    }

    private static MessageWriter begin(int limit) {
        return new MessageWriter().begin(NioBuffer.growable(1), 0, limit);
    }

    @Test
    void shouldEnforceTheLimitOfAMessageExactly() {
        int length = OVERHEAD + BODY.length;

        assertEquals(length, begin(length).put(MessagePart.BODY, BODY).finish());
        assertEquals(length, begin(length).finishInArray(ByteBuffer.wrap(BODY)).length);
        assertThrows(UnencodableMessageException.class, () -> begin(length - 1).put(MessagePart.BODY, BODY));
        assertThrows(
                UnencodableMessageException.class,
                () -> begin(length - 1).put(MessagePart.TYPE, BODY).finish());
        UnencodableMessageException refused = assertThrows(
                UnencodableMessageException.class, () -> begin(length - 1).finishInArray(ByteBuffer.wrap(BODY)));
        assertEquals(ErrorCode.MESSAGE_TOO_LONG, refused.code());
    }

    @Test
    void shouldLimitTheHeadersOfALongMessageExactly() {
        int room = Protocol.MAX_HEADERS_LENGTH - OVERHEAD + Integer.BYTES;
        MessageWriter fitting = begin(MessageWriter.NO_LIMIT).put(MessagePart.PROPERTIES, new byte[room]);
        MessageWriter excessive = begin(MessageWriter.NO_LIMIT).put(MessagePart.PROPERTIES, new byte[room + 1]);
        fitting.finish();
        excessive.finish();

        fitting.requireSendable(Protocol.MAX_MESSAGE_LENGTH + 1);
        excessive.requireSendable(Protocol.MAX_MESSAGE_LENGTH);
        assertThrows(
                UnencodableMessageException.class, () -> excessive.requireSendable(Protocol.MAX_MESSAGE_LENGTH + 1));
    }

    @Test
    void shouldRejectPartsOutOfOrder() {
        MessageWriter writer = begin(MessageWriter.NO_LIMIT).put(MessagePart.TYPE, BODY);

        assertThrows(IllegalStateException.class, () -> writer.put(MessagePart.TYPE, BODY));
    }
}
