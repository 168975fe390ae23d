package io.epona.amqp.message;

import io.epona.gateway.message.Address;
import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.EncoderState;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;

/** Encodes and decodes with protonj2, which the code under test does not use for that. */
final class AmqpBytes {
    static final Address ORDERS = new Address(DestinationKind.QUEUE, "orders");
    static final long NOW_MS = 1_000_000;

    private AmqpBytes() {}

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    static byte[] encode(Object... values) {
        ProtonBuffer buffer = ProtonBufferAllocator.defaultAllocator().allocate();
        Encoder encoder = CodecFactory.getDefaultEncoder();
        EncoderState state = encoder.newEncoderState();
        for (Object value : values) {
            encoder.writeObject(buffer, state, value);
        }
        byte[] bytes = new byte[buffer.getReadableBytes()];
        buffer.readBytes(bytes, 0, bytes.length);
        return bytes;
    }

    static List<Object> decode(byte[] bytes) {
        ProtonBuffer buffer = ProtonBufferAllocator.defaultAllocator().copy(bytes);
        Decoder decoder = CodecFactory.getDefaultDecoder();
        DecoderState state = decoder.newDecoderState();
        List<Object> values = new ArrayList<>();
        while (buffer.isReadable()) {
            values.add(decoder.readObject(buffer, state));
        }
        return values;
    }

    /** The first section of a type, or null. */
    static <T> T section(byte[] payload, Class<T> type) {
        return decode(payload).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }

    static MessageAnnotations annotation(String key, Object value) {
        return new MessageAnnotations(Map.of(Symbol.valueOf(key), value));
    }

    /** The last bytes of a payload. */
    static byte[] tail(byte[] payload, int length) {
        return Arrays.copyOfRange(payload, payload.length - length, payload.length);
    }

    static byte[] store(byte[] payload) throws InvalidMessageException {
        return new AmqpToEpona(false).convert(ByteBuffer.wrap(payload), ORDERS, NOW_MS);
    }

    /** What JMS sees of these sections. */
    static GatewayMessage stored(Object... sections) throws InvalidMessageException {
        return GatewayMessage.decode(store(encode(sections)));
    }

    static byte[] deliver(byte[] stored) throws InvalidMessageException {
        return new EponaToAmqp(false, false).convert(stored, 1, NOW_MS).join().array();
    }
}
