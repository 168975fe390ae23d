package io.epona.stomp.transport;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.epona.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.epona.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.epona.shaded.io.netty.handler.codec.http.EmptyHttpHeaders;
import io.epona.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.epona.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.epona.shaded.io.netty.handler.codec.http.HttpRequest;
import io.epona.shaded.io.netty.handler.codec.http.HttpRequestDecoder;
import io.epona.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.epona.shaded.io.netty.handler.codec.http.HttpVersion;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.epona.stomp.frame.StompException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads the HTTP request that opens a WebSocket, on any path, and builds the response. Netty gets the request only once
 * it is complete, because parsed headers take many times their length, outside the socket budget.
 */
final class WebSocketHandshake {
    /** Browsers send all cookies of the host. */
    static final int MAX_REQUEST_LENGTH = 32 * 1024;

    private static final String VERSION = "13";
    /** Latest first. Netty would choose the client's first, even if that is the oldest. */
    private static final List<String> SUBPROTOCOLS = List.of("v12.stomp", "v11.stomp", "v10.stomp", "stomp");

    private static final int END_OF_HEADERS = 0x0D0A0D0A;

    private final AllowedOrigins origins;
    private final StringBuilder received = new StringBuilder();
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
    FullHttpResponse read(ByteBuf in) {
        while (in.isReadable()) {
            if (received.length() == MAX_REQUEST_LENGTH) {
                throw new StompException(
                        ErrorCode.FRAME_TOO_LONG, "HTTP request is too long: limit=" + MAX_REQUEST_LENGTH);
            }
            int next = in.readUnsignedByte();
            received.append((char) next);
            lastFourBytes = lastFourBytes << Byte.SIZE | next;
            if (lastFourBytes == END_OF_HEADERS) {
                return accept(parse());
            }
        }
        return null;
    }

    private HttpRequest parse() {
        EmbeddedChannel parser = new EmbeddedChannel(new HttpRequestDecoder(new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_REQUEST_LENGTH)
                .setMaxHeaderSize(MAX_REQUEST_LENGTH)));
        try {
            parser.writeInbound(Unpooled.copiedBuffer(received, StandardCharsets.ISO_8859_1));
            if (parser.inboundMessages().peek() instanceof HttpRequest request
                    && request.decoderResult().isSuccess()
                    && request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
                return request;
            }
            throw StompException.malformed("neither a STOMP frame nor a valid HTTP/1.1 request");
        } finally {
            parser.finishAndReleaseAll();
        }
    }

    private FullHttpResponse accept(HttpRequest request) {
        HttpHeaders headers = request.headers();
        FullHttpResponse response = new Handshaker().respond(request);
        String host = header(headers, HttpHeaderNames.HOST);
        String origin = header(headers, HttpHeaderNames.ORIGIN);
        if (response == null || host == null) {
            throw StompException.violation("this port serves only STOMP, over TCP or WebSocket");
        } else if (!VERSION.equals(header(headers, HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
            throw new StompException(
                    ErrorCode.UNSUPPORTED_VERSION, "unsupported WebSocket version: supported=" + VERSION);
        } else if (!origins.allows(origin, host)) {
            throw new StompException(
                    ErrorCode.NOT_AUTHORIZED,
                    "origin is not allowed: origin=" + StompException.excerpt(origin) + " setting=stomp.origins");
        }
        SUBPROTOCOLS.stream()
                .filter(name -> headers.containsValue(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, name, true))
                .findFirst()
                .ifPresent(name -> response.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, name));
        return response;
    }

    /** Joins repeated headers, so that no check sees only one of them. Returns null if there is none. */
    private static String header(HttpHeaders headers, CharSequence name) {
        return headers.contains(name) ? String.join(",", headers.getAll(name)) : null;
    }

    /** The response that rejects the request. */
    static FullHttpResponse refusal(CoreError error) {
        HttpResponseStatus status = switch (error.code()) {
            case NOT_AUTHORIZED -> HttpResponseStatus.FORBIDDEN;
            case HANDSHAKE_TIMEOUT -> HttpResponseStatus.REQUEST_TIMEOUT;
            case UNSUPPORTED_VERSION -> HttpResponseStatus.UPGRADE_REQUIRED;
            case FRAME_TOO_LONG -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            case MALFORMED_FRAME, PROTOCOL_VIOLATION -> HttpResponseStatus.BAD_REQUEST;
            default -> HttpResponseStatus.SERVICE_UNAVAILABLE;
        };
        ByteBuf body = Unpooled.copiedBuffer(error.describe() + "\n", StandardCharsets.ISO_8859_1);
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        response.headers()
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_PLAIN)
                .set("x-content-type-options", "nosniff")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        if (status == HttpResponseStatus.UPGRADE_REQUIRED) {
            response.headers().set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, VERSION);
        }
        return response;
    }

    int heldBytes() {
        return received.capacity();
    }

    /** Netty's public {@code handshake} would also install its frame decoder; see {@link WebSocketDecoder}. */
    private static final class Handshaker extends WebSocketServerHandshaker13 {
        Handshaker() {
            super(null, null, false, 0);
        }

        /** Returns a response that holds no buffer; null if the request does not ask for a WebSocket. */
        FullHttpResponse respond(HttpRequest request) {
            try {
                FullHttpResponse response = newHandshakeResponse(
                        new DefaultFullHttpRequest(
                                request.protocolVersion(),
                                request.method(),
                                request.uri(),
                                Unpooled.EMPTY_BUFFER,
                                request.headers(),
                                EmptyHttpHeaders.INSTANCE),
                        null);
                response.release();
                return response.replace(Unpooled.EMPTY_BUFFER);
            } catch (WebSocketHandshakeException _) {
                return null;
            }
        }
    }
}
