package io.epona.broker.simulation;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import io.epona.protocol.wire.ValuesEncoder;
import io.epona.shaded.net.jpountz.lz4.LZ4Factory;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ObservedDelivery;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/** Encodes and decodes the model's messages. */
final class WireMessages {
    private WireMessages() {}

    static DestinationKind kind(ModelDestinationName modelDestinationName) {
        return modelDestinationName.isTopic() ? DestinationKind.TOPIC : DestinationKind.QUEUE;
    }

    static String messageId(ModelMessage message) {
        return "ID:" + message.id();
    }

    static byte[] encode(ModelMessage message) {
        Map<String, String> properties = message.properties().properties();
        properties.put(ModelMessage.ID, message.id());
        byte[] values = encode(properties);
        byte[] body = message.body().bytes();
        NioBuffer buffer = NioBuffer.growable(body.length + 2_048);
        MessageEncoder encoder = new MessageEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .priority((short) message.priority())
                .bodyKind(BodyKind.BYTES)
                .destinationKind(kind(message.destination()))
                .expirationMs(message.expirationMs())
                .deliveryTimeMs(message.deliveryTimeMs());
        encoder.flags()
                .clear()
                .persistent(message.isPersistent())
                .hasMessageId(true)
                .hasCorrelationId(message.correlationId() != null)
                .hasBody(true)
                .delayed(message.deliveryTimeMs() != 0)
                .grouped(message.properties().group() != null);
        encoder.destination(message.destination().name())
                .messageId(messageId(message))
                .correlationId(Objects.requireNonNullElse(message.correlationId(), ""))
                .jmsType("")
                .replyTo("")
                .putProperties(values, 0, values.length)
                .putBody(body, 0, body.length);
        return bytes(buffer, encoder.limit());
    }

    private static byte[] encode(Map<String, String> properties) {
        NioBuffer buffer = NioBuffer.growable(256);
        ValuesEncoder values = new ValuesEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        ValuesEncoder.EntriesEncoder entries = values.entriesCount(properties.size());
        properties.forEach((name, text) -> {
            byte[] content = text.getBytes(StandardCharsets.UTF_8);
            entries.next().kind(ValueKind.TEXT).bits(0).name(name).putContent(content, 0, content.length);
        });
        return bytes(buffer, values.limit());
    }

    static byte[] bytes(DirectBuffer buffer, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    static NioBuffer wrap(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        return buffer;
    }

    /** @param checksum as the broker has sent it with the message */
    static ObservedDelivery decode(int consumer, long tag, int count, byte[] encoded, int checksum) {
        if (checksum != MessageChecksum.of(encoded, 0, encoded.length)) {
            throw new AssertionError("checksum is wrong or missing: consumer=" + consumer + " checksum=" + checksum);
        }
        MessageDecoder message = new MessageDecoder().wrapAndApplyHeader(wrap(encoded), 0, new MessageHeaderDecoder());
        ObservedDelivery.Headers headers = new ObservedDelivery.Headers(
                message.flags().persistent(), message.priority(), message.expirationMs() != 0);
        ModelDestinationName destination =
                new ModelDestinationName(message.destination(), message.destinationKind() == DestinationKind.TOPIC);
        message.skipMessageId();
        message.skipCorrelationId();
        message.skipJmsType();
        message.skipReplyTo();
        byte[] values = new byte[message.propertiesLength()];
        message.getProperties(values, 0, values.length);
        byte[] body = new byte[message.bodyLength()];
        message.getBody(body, 0, body.length);
        if (message.flags().compressed()) {
            body = LZ4Factory.safeInstance()
                    .safeDecompressor()
                    .decompress(
                            body,
                            Integer.BYTES,
                            body.length - Integer.BYTES,
                            wrap(body).getInt(0));
        }
        return new ObservedDelivery(consumer, tag, count, destination, headers, properties(values), body);
    }

    private static Map<String, String> properties(byte[] encoded) {
        Map<String, String> properties = new TreeMap<>();
        ValuesDecoder values = new ValuesDecoder().wrapAndApplyHeader(wrap(encoded), 0, new MessageHeaderDecoder());
        for (ValuesDecoder.EntriesDecoder entry : values.entries()) {
            boolean isText = entry.kind() == ValueKind.TEXT;
            String bits = Long.toString(entry.bits());
            String name = entry.name();
            byte[] content = new byte[entry.contentLength()];
            entry.getContent(content, 0, content.length);
            if (properties.put(name, isText ? new String(content, StandardCharsets.UTF_8) : bits) != null) {
                throw new AssertionError("property is there twice: name=" + name);
            }
        }
        return properties;
    }
}
