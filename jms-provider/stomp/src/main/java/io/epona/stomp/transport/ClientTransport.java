package io.epona.stomp.transport;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.epona.shaded.io.netty.handler.codec.http.HttpResponseEncoder;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.epona.stomp.frame.FrameEncoder;
import io.epona.stomp.frame.StompException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** One client's byte stream, which is a WebSocket if it begins with an HTTP request. Event loop only; never flushes. */
public final class ClientTransport {
    private final Channel channel;
    private final AllowedOrigins origins;
    private final Consumer<ByteBuf> onData;
    private boolean hasRead;
    /** Null unless an HTTP request is being read. */
    private WebSocketHandshake handshake;
    /** Null unless this is an open WebSocket. */
    private WebSocketDecoder webSocket;

    /** @param onData takes the STOMP bytes, and must copy what it keeps */
    public ClientTransport(Channel channel, AllowedOrigins origins, Consumer<ByteBuf> onData) {
        this.channel = channel;
        this.origins = origins;
        this.onData = onData;
    }

    /**
     * Processes bytes from the socket, which the caller releases.
     *
     * @return false once the client has closed its WebSocket
     * @throws StompException if the client violates HTTP or WebSocket, or its origin is not allowed
     */
    public boolean read(ByteBuf in) {
        if (!hasRead && in.isReadable()) {
            hasRead = true;
            // GET. No STOMP command begins with this letter.
            handshake = in.getByte(in.readerIndex()) == 'G' ? new WebSocketHandshake(origins) : null;
        }
        if (handshake != null) {
            FullHttpResponse response = handshake.read(in);
            if (response == null) {
                return true;
            }
            writeHttp(response);
            channel.pipeline().addLast(new WebSocket13FrameEncoder(false));
            handshake = null;
            webSocket = new WebSocketDecoder(onData, this::onPing);
        }
        if (webSocket != null) {
            return webSocket.read(in);
        }
        onData.accept(in);
        return true;
    }

    /** A client that does not read gets no pongs, which would pile up. */
    private void onPing(byte[] payload) {
        if (channel.isWritable()) {
            channel.write(new PongWebSocketFrame(Unpooled.wrappedBuffer(payload)));
        }
    }

    /** Writes a frame, as one WebSocket message. The future succeeds once the operating system has it. */
    public ChannelFuture write(FrameEncoder frame) {
        return write(frame.encode(channel.alloc()));
    }

    /** Writes a STOMP heartbeat. */
    public void writeHeartbeat() {
        write(channel.alloc().ioBuffer(1).writeByte('\n'));
    }

    private ChannelFuture write(ByteBuf bytes) {
        if (webSocket == null) {
            return channel.write(bytes);
        }
        // A browser closes the WebSocket if a text message is not UTF-8, and old clients cannot read binary ones.
        boolean isText = ByteBufUtil.isText(bytes, StandardCharsets.UTF_8);
        return channel.write(isText ? new TextWebSocketFrame(bytes) : new BinaryWebSocketFrame(bytes));
    }

    private void writeHttp(FullHttpResponse response) {
        HttpResponseEncoder encoder = new HttpResponseEncoder();
        channel.pipeline().addLast(encoder);
        channel.write(response);
        channel.pipeline().remove(encoder);
    }

    /**
     * Writes the last bytes. A client whose WebSocket is not open yet gets the error as an HTTP response.
     *
     * @param lastFrame null for none
     * @param error null for an orderly close
     */
    public void end(FrameEncoder lastFrame, CoreError error) {
        if (handshake != null) {
            if (error != null) {
                writeHttp(WebSocketHandshake.refusal(error));
            }
            return;
        }
        if (lastFrame != null) {
            write(lastFrame);
        }
        if (webSocket != null) {
            channel.write(new CloseWebSocketFrame(closeStatus(error), ""));
        }
    }

    private static WebSocketCloseStatus closeStatus(CoreError error) {
        if (error == null) {
            return WebSocketCloseStatus.NORMAL_CLOSURE;
        } else if (error.isOutage()) {
            return WebSocketCloseStatus.ENDPOINT_UNAVAILABLE;
        }
        return error.code() == ErrorCode.MALFORMED_FRAME
                ? WebSocketCloseStatus.PROTOCOL_ERROR
                : WebSocketCloseStatus.POLICY_VIOLATION;
    }

    /** The memory of an incomplete HTTP request. */
    public long heldBytes() {
        return handshake == null ? 0 : handshake.heldBytes();
    }
}
