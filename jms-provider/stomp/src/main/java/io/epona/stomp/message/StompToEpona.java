package io.epona.stomp.message;

import io.epona.gateway.message.Address;
import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.gateway.message.Utf8Check;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.BodyKind;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Translates a {@code SEND} frame into a message. */
public final class StompToEpona {
    /** The headers that are not properties, in either direction. */
    static final Set<String> RESERVED_HEADERS = Set.of(
            "destination",
            "destination-type",
            "receipt",
            "transaction",
            "content-length",
            "content-type",
            "content-encoding",
            "amq-msg-type",
            "message-id",
            "subscription",
            "ack",
            "redelivered",
            "timestamp",
            "persistent",
            "priority",
            "expires",
            "correlation-id",
            "reply-to",
            "type");

    static final String CONTENT_TYPE = "content-type";
    static final String CONTENT_ENCODING = "content-encoding";

    private static final String TIME_TO_LIVE = "expiration";
    private static final String[] DELAY = {"delay", "x-delay"};
    private static final Set<String> TEXTUAL_TYPES =
            Set.of("application/json", "application/xml", "application/javascript");

    private StompToEpona() {}

    /**
     * Returns the encoded message.
     *
     * @param replyTo null for none
     * @throws StompException if a header is invalid, or Epona cannot store the message
     */
    public static byte[] convert(Frame frame, Address destination, Address replyTo, String messageId, long nowMs) {
        long priority = frame.number(GatewayMessage.DEFAULT_PRIORITY, "priority");
        GatewayMessage message = new GatewayMessage()
                .destination(destination)
                .replyTo(replyTo)
                .messageId(messageId)
                .persistent(isPersistent(frame, destination))
                .priority((int) Math.min(priority, GatewayMessage.MAX_PRIORITY))
                .correlationId(frame.header("correlation-id"))
                .type(frame.header("type"))
                .body(isText(frame) ? BodyKind.TEXT : BodyKind.BYTES, ByteBuffer.wrap(frame.body()));
        readTimes(frame, message, nowMs);
        readProperties(frame, message.properties());
        try {
            return message.translateForeignProperties(nowMs).encode();
        } catch (InvalidMessageException e) {
            throw new StompException(ErrorCode.INVALID_MESSAGE, e.getMessage());
        }
    }

    /** A temporary destination is never stored, and a persistent reply to one that has gone would close the client. */
    private static boolean isPersistent(Frame frame, Address destination) {
        return frame.header("persistent") == null ? !destination.isTemporary() : frame.flag("persistent");
    }

    private static void readTimes(Frame frame, GatewayMessage message, long nowMs) {
        long timeToLiveMs = frame.number(-1, TIME_TO_LIVE);
        long deliveryTimeMs = after(nowMs, frame.number(0, DELAY));
        message.timestampMs(nowMs)
                .expirationMs(frame.number(timeToLiveMs < 0 ? 0 : after(nowMs, timeToLiveMs), "expires"))
                .deliveryTimeMs(deliveryTimeMs)
                .delayed(deliveryTimeMs > nowMs);
    }

    private static long after(long nowMs, long durationMs) {
        return nowMs + Math.min(durationMs, Long.MAX_VALUE - nowMs);
    }

    private static void readProperties(Frame frame, Map<String, Object> properties) {
        frame.headers().forEach((name, value) -> {
            if (!RESERVED_HEADERS.contains(name)) {
                properties.put(name, value);
            }
        });
        putIfGiven(properties, GatewayMessage.CONTENT_TYPE, frame.header(CONTENT_TYPE));
        putIfGiven(properties, GatewayMessage.CONTENT_ENCODING, frame.header(CONTENT_ENCODING));
        // A consumer that forwards all headers must not delay the message again.
        properties.remove(TIME_TO_LIVE);
        Arrays.asList(DELAY).forEach(properties::remove);
    }

    private static void putIfGiven(Map<String, Object> properties, String name, String value) {
        if (value != null) {
            properties.put(name, value);
        }
    }

    private static boolean isText(Frame frame) {
        String wanted = frame.header("amq-msg-type");
        String contentType = frame.header(CONTENT_TYPE);
        boolean isDeclared;
        if (wanted != null) {
            isDeclared = wanted.equalsIgnoreCase("text");
        } else if (contentType != null) {
            isDeclared = isUtf8Text(contentType);
        } else {
            isDeclared = frame.header("content-length") == null;
        }
        return isDeclared && Utf8Check.isValid(frame.body(), 0, frame.body().length);
    }

    private static boolean isUtf8Text(String contentType) {
        String[] parts = contentType
                .toLowerCase(Locale.ROOT)
                .replace(" ", "")
                .replace("\"", "")
                .split(";", -1);
        for (String part : parts) {
            if (part.startsWith("charset=") && !part.equals("charset=utf-8") && !part.equals("charset=us-ascii")) {
                return false;
            }
        }
        String type = parts[0];
        return type.startsWith("text/")
                || type.endsWith("+json")
                || type.endsWith("+xml")
                || TEXTUAL_TYPES.contains(type);
    }
}
