package io.epona.stomp.transport;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.stomp.frame.StompException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the HTTP request that opens a WebSocket, on any path, and builds the response. */
final class WebSocketHandshake {
    /** Browsers send all cookies of the host. */
    static final int MAX_REQUEST_LENGTH = 32 * 1024;

    private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final List<String> SUBPROTOCOLS = List.of("v12.stomp", "v11.stomp", "v10.stomp", "stomp");
    private static final int END_OF_HEADERS = 0x0D0A0D0A;

    private final AllowedOrigins origins;
    private final StringBuilder request = new StringBuilder();
    private int lastFourBytes;

    WebSocketHandshake(AllowedOrigins origins) {
        this.origins = origins;
    }

    /**
     * Reads up to the end of the request.
     *
     * @return the response that accepts it; null if it is incomplete
     * @throws StompException if it is rejected
     */
    String read(ByteBuf in) {
        while (in.isReadable()) {
            if (request.length() == MAX_REQUEST_LENGTH) {
                throw new StompException(
                        ErrorCode.FRAME_TOO_LONG, "HTTP request is too long: limit=" + MAX_REQUEST_LENGTH);
            }
            int next = in.readUnsignedByte();
            request.append((char) next);
            lastFourBytes = lastFourBytes << Byte.SIZE | next;
            if (lastFourBytes == END_OF_HEADERS) {
                return accept(parse());
            }
        }
        return null;
    }

    private Map<String, String> parse() {
        String[] lines = request.toString().split("\r\n");
        if (!lines[0].startsWith("GET ") || !lines[0].endsWith(" HTTP/1.1")) {
            throw StompException.malformed("neither a STOMP frame nor an HTTP/1.1 GET request");
        }
        Map<String, String> headers = new HashMap<>();
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            if (colon < 1) {
                throw StompException.malformed("HTTP header is not name:value: index=" + i);
            }
            headers.merge(
                    lines[i].substring(0, colon).toLowerCase(Locale.ROOT),
                    lines[i].substring(colon + 1).strip(),
                    (first, second) -> first + "," + second);
        }
        return headers;
    }

    private String accept(Map<String, String> headers) {
        String key = headers.get("sec-websocket-key");
        String origin = headers.get("origin");
        if (key == null
                || !headers.containsKey("host")
                || !tokens(headers, "upgrade").contains("websocket")
                || !tokens(headers, "connection").contains("upgrade")) {
            throw StompException.violation("this port serves only STOMP, over TCP or WebSocket");
        } else if (!"13".equals(headers.get("sec-websocket-version"))) {
            throw new StompException(ErrorCode.UNSUPPORTED_VERSION, "unsupported WebSocket version: supported=13");
        } else if (!origins.allows(origin, headers.get("host"))) {
            throw new StompException(
                    ErrorCode.NOT_AUTHORIZED,
                    "origin is not allowed: origin=" + StompException.excerpt(origin) + " setting=stomp.origins");
        }
        String subprotocol = SUBPROTOCOLS.stream()
                .filter(tokens(headers, "sec-websocket-protocol")::contains)
                .findFirst()
                .map(name -> "Sec-WebSocket-Protocol: " + name + "\r\n")
                .orElse("");
        return "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Accept: " + digest(key) + "\r\n" + subprotocol + "\r\n";
    }

    private static List<String> tokens(Map<String, String> headers, String name) {
        return Arrays.stream(
                        headers.getOrDefault(name, "").toLowerCase(Locale.ROOT).split(","))
                .map(String::strip)
                .toList();
    }

    private static String digest(String key) {
        try {
            byte[] text = (key + KEY_SUFFIX).getBytes(StandardCharsets.ISO_8859_1);
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    /** The response that rejects the request. */
    static String refusal(CoreError error) {
        String status = switch (error.code()) {
            case NOT_AUTHORIZED -> "403 Forbidden";
            case HANDSHAKE_TIMEOUT -> "408 Request Timeout";
            case UNSUPPORTED_VERSION -> "426 Upgrade Required\r\nSec-WebSocket-Version: 13";
            case FRAME_TOO_LONG -> "431 Request Header Fields Too Large";
            case MALFORMED_FRAME, PROTOCOL_VIOLATION -> "400 Bad Request";
            default -> "503 Service Unavailable";
        };
        String body = error.describe() + "\n";
        return "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Type: text/plain\r\n"
                + "X-Content-Type-Options: nosniff\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    int heldBytes() {
        return request.capacity();
    }
}
