package io.epona.stomp.transport;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.epona.shaded.io.netty.handler.codec.http.HttpResponseEncoder;
import io.epona.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.epona.stomp.frame.FrameEncoder;
import io.epona.stomp.frame.StompException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** One client's byte stream, which is a WebSocket if it begins with an HTTP request. Event loop only; never flushes. */
public final class ClientTransport {
    private final Channel channel;
    private final AllowedOrigins origins;
    private final Consumer<ByteBuffer> onData;
    private boolean hasRead;
    /** Null unless an HTTP request is being read. */
    private WebSocketHandshake handshake;
    /** Null unless this is an open WebSocket. */
    private WebSocketDecoder webSocket;

    /** @param onData takes the STOMP bytes, and must copy what it keeps */
    public ClientTransport(Channel channel, AllowedOrigins origins, Consumer<ByteBuffer> onData) {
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
            handshake = null;
            webSocket = new WebSocketDecoder(onData, this::onPing);
        }
        if (webSocket != null) {
            return webSocket.read(in.nioBuffer());
        }
        onData.accept(in.nioBuffer());
        return true;
    }

    /** A client that does not read gets no pongs, which would pile up. */
    private void onPing(byte[] payload) {
        if (channel.isWritable()) {
            channel.write(begin(WebSocketDecoder.PONG, payload.length).writeBytes(payload));
        }
    }

    /** Writes a frame, as one WebSocket message. The future succeeds once the operating system has it. */
    public ChannelFuture write(FrameEncoder frame) {
        // A browser closes the WebSocket if a text message is not UTF-8, and old clients cannot read binary ones.
        int opcode = webSocket == null || frame.isText() ? WebSocketDecoder.TEXT : WebSocketDecoder.BINARY;
        return channel.write(frame.writeTo(begin(opcode, frame.length())));
    }

    /** Writes a STOMP heartbeat. */
    public void writeHeartbeat() {
        channel.write(begin(WebSocketDecoder.TEXT, 1).writeByte('\n'));
    }

    /**
     * Returns a buffer with room for this many bytes, after the frame header if this is a WebSocket. Netty's encoder
     * would need a second buffer.
     */
    private ByteBuf begin(int opcode, int length) {
        if (webSocket == null) {
            return channel.alloc().ioBuffer(length);
        }
        ByteBuf out = channel.alloc().ioBuffer(2 + Long.BYTES + length).writeByte(WebSocketDecoder.FINAL | opcode);
        if (length <= WebSocketDecoder.MAX_SHORT_LENGTH) {
            return out.writeByte(length);
        }
        return length <= Character.MAX_VALUE
                ? out.writeByte(WebSocketDecoder.LENGTH_16).writeShort(length)
                : out.writeByte(WebSocketDecoder.LENGTH_64).writeLong(length);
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
            channel.write(begin(WebSocketDecoder.CLOSE, Short.BYTES)
                    .writeShort(closeStatus(error).code()));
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
