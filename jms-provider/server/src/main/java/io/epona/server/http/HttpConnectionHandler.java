package io.epona.server.http;

import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.epona.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.epona.shaded.io.netty.channel.socket.DuplexChannel;
import io.epona.shaded.io.netty.handler.codec.TooLongFrameException;
import io.epona.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.epona.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.epona.shaded.io.netty.handler.codec.http.HttpRequest;
import io.epona.shaded.io.netty.handler.codec.http.TooLongHttpLineException;
import io.epona.shaded.io.netty.handler.timeout.IdleStateEvent;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one socket in order. A request takes a handler thread only once it has been read completely,
 * and ends in a complete {@link HttpResponseWriter} or a closed socket. State is confined to the event loop.
 */
final class HttpConnectionHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpConnectionHandler.class);

    private final HttpRouter router;
    private final long timeoutMs;
    /** Pipelined requests. Reading pauses while there are any. */
    private final ArrayDeque<Call> waiting = new ArrayDeque<>(1);

    private State state = State.LISTENING;
    private boolean isInputShutDown;

    /** Null until the first request, which follows the TLS handshake. */
    private HttpPeer peer;

    private record Call(HttpRequest head, byte[] body) {}

    private enum State {
        LISTENING,
        /** A handler is running. The idle timeout does not apply: a streamed response has its own. */
        WORKING,
        RESPONDING,
        /** The last response is being sent; further requests are ignored. */
        ENDING
    }

    /** @param timeoutMs how long a client may take to accept one chunk of a streamed response */
    HttpConnectionHandler(HttpRouter router, long timeoutMs) {
        this.router = router;
        this.timeoutMs = timeoutMs;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (state == State.ENDING) {
            return;
        }
        HttpRequest head =
                new DefaultHttpRequest(request.protocolVersion(), request.method(), request.uri(), request.headers());
        head.setDecoderResult(request.decoderResult());
        waiting.add(new Call(head, ByteBufUtil.getBytes(request.content())));
        context.channel().config().setAutoRead(false);
        dispatchNext(context);
    }

    private void dispatchNext(ChannelHandlerContext context) {
        if (state != State.LISTENING) {
            return;
        }
        Call call = waiting.poll();
        if (call != null) {
            dispatch(context, call);
        } else if (isInputShutDown) {
            context.close();
        } else {
            context.channel().config().setAutoRead(true);
        }
    }

    private void dispatch(ChannelHandlerContext context, Call call) {
        HttpRequest request = call.head();
        HttpHandlerPool pool = router.pool(request);
        HttpResponseWriter response = new HttpResponseWriter(context.channel(), request, pool, timeoutMs);
        if (request.decoderResult().isFailure()) {
            reject(context, response, malformed(request.decoderResult().cause()));
            return;
        }
        if (peer == null) {
            peer = HttpPeer.of(context.channel());
        }
        try {
            pool.threads()
                    .execute(() -> run(context, response, () -> router.respond(request, call.body(), peer, response)));
        } catch (RejectedExecutionException _) {
            reject(
                    context,
                    response,
                    HttpHandlerResponse.error(HttpException.UNAVAILABLE, "too many concurrent requests"));
            return;
        }
        // Set last: if anything above throws, the idle timeout still closes the socket.
        state = State.WORKING;
    }

    private static HttpHandlerResponse malformed(Throwable cause) {
        int status = cause instanceof TooLongHttpLineException
                ? HttpException.URI_TOO_LONG
                : cause instanceof TooLongFrameException ? HttpException.HEADERS_TOO_LONG : HttpException.BAD_REQUEST;
        return HttpHandlerResponse.error(status, "malformed request: " + cause.getMessage());
    }

    private void reject(ChannelHandlerContext context, HttpResponseWriter response, HttpHandlerResponse error) {
        state = State.WORKING;
        run(context, response, () -> response.send(error));
    }

    private interface Responder {
        void respond() throws IOException, JMSException;
    }

    /** Any thread. Whatever the responder throws, the response is either complete or aborted. */
    private void run(ChannelHandlerContext context, HttpResponseWriter response, Responder responder) {
        try {
            responder.respond();
            if (response.sent() == null) {
                response.abort();
            } else {
                context.executor().execute(() -> onWritten(context, response));
            }
        } catch (Throwable e) {
            response.abort();
            if (!context.executor().isShuttingDown()) {
                LOGGER.error(
                        "response failed: peer={} cause={}", context.channel().remoteAddress(), e.toString(), e);
            }
        }
    }

    private void onWritten(ChannelHandlerContext context, HttpResponseWriter response) {
        state = response.isKeepAlive() ? State.RESPONDING : State.ENDING;
        response.sent().addListener(sent -> onSent(context, sent.isSuccess()));
    }

    private void onSent(ChannelHandlerContext context, boolean isSuccess) {
        if (isSuccess && state == State.RESPONDING) {
            state = State.LISTENING;
            dispatchNext(context);
        } else if (isSuccess && context.channel() instanceof DuplexChannel socket) {
            // Half-close: closing while data still arrives would reset the connection and discard the response.
            socket.shutdownOutput();
            context.channel().config().setAutoRead(true);
        } else {
            context.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean isEnd = event instanceof ChannelInputShutdownEvent;
        isInputShutDown |= isEnd;
        boolean isIdle = isEnd && (state == State.LISTENING || state == State.ENDING);
        // Nothing was sent within the timeout, and no handler is running.
        boolean isSlow = event instanceof IdleStateEvent && state != State.WORKING;
        if (isIdle || isSlow) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOGGER.debug(
                "closing HTTP connection: peer={} cause={}", context.channel().remoteAddress(), cause.toString());
        context.close();
    }
}
