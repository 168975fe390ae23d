package io.epona.stomp.message;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.CorrelationIds;
import io.epona.protocol.wire.BodyKind;
import io.epona.stomp.frame.ByteSearch;
import io.epona.stomp.frame.FrameEncoder;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Translates a message into the headers and the body of a {@code MESSAGE} frame. */
public final class EponaToStomp {
    private static final String DELIVERY_COUNT = "JMSXDeliveryCount";

    private EponaToStomp() {}

    /**
     * Adds all but the headers that depend on the subscription: {@code subscription}, {@code destination},
     * {@code message-id} and {@code ack}.
     *
     * @throws InvalidMessageException if the body is malformed, or cannot be converted
     */
    public static void convert(GatewayMessage message, int deliveryCount, FrameEncoder frame)
            throws InvalidMessageException {
        frame.header("persistent", message.isPersistent())
                .header("priority", message.priority())
                .header("timestamp", message.timestampMs() == 0 ? null : message.timestampMs())
                .header("expires", message.expirationMs() == 0 ? null : message.expirationMs())
                .header("redelivered", deliveryCount > 1)
                .header(DELIVERY_COUNT, deliveryCount)
                .header("correlation-id", correlationId(message))
                .header("reply-to", StompDestination.format(message.replyTo()))
                .header("type", message.type());
        message.properties().forEach((name, value) -> {
            // Clients differ in which of two equal headers they use, so a property must not repeat one.
            if (!StompToEpona.RESERVED_HEADERS.contains(name)
                    && !name.equals(GatewayMessage.CONTENT_TYPE)
                    && !name.equals(GatewayMessage.CONTENT_ENCODING)
                    && !name.equals(DELIVERY_COUNT)
                    && !name.isBlank()) {
                frame.header(name, value);
            }
        });
        writeBody(message, frame);
    }

    private static String correlationId(GatewayMessage message) {
        byte[] binaryId = message.correlationIdBytes();
        if (binaryId == null) {
            return message.correlationId();
        }
        // A header may lose control characters and the spaces around it.
        String text = CorrelationIds.toText(binaryId);
        return text.chars().allMatch(each -> each > ' ') ? text : CorrelationIds.toHexadecimal(binaryId);
    }

    private static void writeBody(GatewayMessage message, FrameEncoder frame) throws InvalidMessageException {
        BodyKind kind = message.bodyKind();
        ByteBuffer stored = Objects.requireNonNullElse(message.body(), ByteBuffer.allocate(0));
        ByteBuffer body = switch (kind) {
            case MAP -> JsonBody.ofMap(stored);
            case STREAM -> JsonBody.ofStream(stored);
            default -> stored;
        };
        Object contentType = switch (kind) {
            case MAP, STREAM -> "application/json";
            case OBJECT -> "application/x-java-serialized-object";
            default ->
                message.properties()
                        .getOrDefault(
                                GatewayMessage.CONTENT_TYPE,
                                message.properties().get(StompToEpona.CONTENT_TYPE));
        };
        // Without a content type, clients of ActiveMQ recognize text by the absence of a length.
        int start = body.arrayOffset() + body.position();
        boolean isPlain = kind == BodyKind.TEXT
                && contentType == null
                && ByteSearch.indexOf(body.array(), start, start + body.remaining(), (byte) 0) < 0;
        frame.header(StompToEpona.CONTENT_TYPE, contentType)
                .header(StompToEpona.CONTENT_ENCODING, message.properties().get(GatewayMessage.CONTENT_ENCODING))
                .header("content-length", isPlain ? null : body.remaining())
                .body(body);
    }
}
