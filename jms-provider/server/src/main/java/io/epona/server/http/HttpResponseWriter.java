package io.epona.server.http;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelOption;
import io.epona.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.epona.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.epona.shaded.io.netty.handler.codec.http.HttpContent;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.epona.shaded.io.netty.handler.codec.http.HttpMethod;
import io.epona.shaded.io.netty.handler.codec.http.HttpRequest;
import io.epona.shaded.io.netty.handler.codec.http.HttpResponse;
import io.epona.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.epona.shaded.io.netty.handler.codec.http.HttpUtil;
import io.epona.shaded.io.netty.handler.codec.http.HttpVersion;
import io.epona.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends the response to one request with bounded memory. Confined to one thread at a time.
 *
 * <p>A body of up to {@link #BUFFER_LIMIT} is buffered and sent with {@code Content-Length}, without waiting for the
 * client. A larger one is streamed: the handler's thread blocks until the socket has accepted each chunk. Until the
 * headers are sent the response is not <em>committed</em>, and an error response can replace it.
 */
final class HttpResponseWriter extends OutputStream {
    private static final int BUFFER_LIMIT = 1 << 20;
    /** Also the size up to which a response needs no budget: the socket limit bounds the total of these. */
    private static final int CHUNK_SIZE = 64 * 1024;

    private static final Map<String, String> HEADERS = Map.of(
            "Cache-Control", "no-store",
            "Content-Security-Policy",
                    "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'",
            "X-Content-Type-Options", "nosniff",
            "Referrer-Policy", "no-referrer");

    private final Channel channel;
    private final HttpHandlerPool pool;
    private final long timeoutMs;
    private final boolean isHead;
    private final boolean supportsChunks;
    private boolean isKeepAlive;
    private HttpResponse head;
    private Set<Integer> missingShards;
    private ByteBuf buffer;
    private boolean isCommitted;
    private boolean isStreaming;
    /** Null until the whole response has been written to the channel. */
    private ChannelFuture sent;

    /** Stops a handler whose response cannot be sent, or needs no more of its body. */
    static final class CancelledException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CancelledException(String message) {
            super(message);
        }
    }

    /** @param timeoutMs how long the client may take to accept one chunk */
    HttpResponseWriter(Channel channel, HttpRequest request, HttpHandlerPool pool, long timeoutMs) {
        this.channel = channel;
        this.pool = pool;
        this.timeoutMs = timeoutMs;
        isHead = request.method().equals(HttpMethod.HEAD);
        supportsChunks = request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) >= 0;
        isKeepAlive = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
    }

    /**
     * Generates the body and writes the response. Never blocks for a body of at most {@link #CHUNK_SIZE}.
     *
     * @throws CancelledException if the pool has no budget for it, or the client is gone or too slow
     */
    void send(HttpHandlerResponse response) throws IOException, JMSException {
        send(response, Set.of());
    }

    /**
     * @param missingShards those that the response leaves out; a listing adds to it before it generates its first row
     */
    void send(HttpHandlerResponse response, Set<Integer> missingShards) throws IOException, JMSException {
        this.missingShards = missingShards;
        head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        HEADERS.forEach(head.headers()::set);
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, response.type());
        response.headers().forEach(head.headers()::set);
        buffer = Unpooled.buffer();
        try {
            response.content().writeTo(this);
            if (!isCommitted) {
                HttpUtil.setContentLength(head, buffer.readableBytes());
                if (trySendBuffered()) {
                    return;
                }
            }
            drain();
        } finally {
            // Released before the response ends, so that the client's next request finds the permit.
            if (isStreaming) {
                isStreaming = false;
                pool.streams().release();
            }
        }
        if (!supportsChunks) {
            channel.config().setOption(ChannelOption.SO_LINGER, -1);
        }
        sent = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private boolean trySendBuffered() {
        int charge = isHead || buffer.readableBytes() <= CHUNK_SIZE ? 0 : buffer.readableBytes();
        if (!pool.bufferedBytes().tryAcquire(charge)) {
            return false;
        }
        commit();
        // One write for each chunk, because the idle timeout sees progress only when a write completes.
        while (!isHead && buffer.isReadable()) {
            channel.write(nextChunk());
        }
        sent = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
        if (charge > 0) {
            sent.addListener(_ -> pool.bufferedBytes().release(charge));
        }
        return true;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int written = 0;
        while (written < length) {
            int room = (isCommitted ? CHUNK_SIZE : BUFFER_LIMIT) - buffer.readableBytes();
            if (room == 0) {
                drain();
            }
            int count = Math.min(room, length - written);
            buffer.writeBytes(bytes, offset + written, count);
            written += count;
        }
    }

    /** Blocks until the socket has accepted the whole buffer. */
    private void drain() {
        if (!isCommitted) {
            beginStreaming();
        }
        while (buffer.isReadable()) {
            ChannelFuture written = channel.writeAndFlush(nextChunk());
            if (!written.awaitUninterruptibly(timeoutMs)) {
                throw new CancelledException("client does not read the response: waitedMs=" + timeoutMs);
            } else if (!written.isSuccess()) {
                throw new CancelledException("client has disconnected: " + written.cause());
            }
        }
        buffer.clear();
    }

    private void beginStreaming() {
        if (isHead) {
            commit();
            sent = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
            throw new CancelledException("HEAD needs no body");
        }
        isStreaming = pool.streams().tryAcquire();
        if (!isStreaming) {
            throw new CancelledException(
                    "too many large responses in progress, retry later or request less: maxStreams="
                            + pool.streamLimit());
        }
        if (supportsChunks) {
            HttpUtil.setTransferEncodingChunked(head, true);
        } else {
            // An HTTP/1.0 body ends with the connection. Until it is complete, any close must be a TCP reset.
            isKeepAlive = false;
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        commit();
    }

    private void commit() {
        if (!missingShards.isEmpty()) {
            head.headers()
                    .set(
                            "Epona-Missing-Shards",
                            missingShards.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        isCommitted = true;
        HttpUtil.setKeepAlive(head, isKeepAlive);
        channel.write(head);
    }

    private HttpContent nextChunk() {
        return new DefaultHttpContent(buffer.readRetainedSlice(Math.min(CHUNK_SIZE, buffer.readableBytes())));
    }

    /** Closes the socket without the final chunk or TLS close_notify, so that the client sees the truncation. */
    void abort() {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        (tls == null ? channel : tls).close();
    }

    boolean isCommitted() {
        return isCommitted;
    }

    boolean isKeepAlive() {
        return isKeepAlive;
    }

    /** Completes when the socket has accepted the last byte; null if the response is incomplete. */
    ChannelFuture sent() {
        return sent;
    }
}
