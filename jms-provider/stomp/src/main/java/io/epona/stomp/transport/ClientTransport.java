package io.epona.stomp.transport;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.stomp.frame.FrameEncoder;
import io.epona.stomp.frame.StompException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** One client's byte stream, which is a WebSocket if it begins with an HTTP request. Event loop only; never flushes. */
public final class ClientTransport {
    private static final int NORMAL_CLOSURE = 1000;
    private static final int GOING_AWAY = 1001;
    private static final int PROTOCOL_ERROR = 1002;
    private static final int POLICY_VIOLATION = 1008;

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
            String response = handshake.read(in);
            if (response == null) {
                return true;
            }
            writeHttp(response);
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
            writeMessage(WebSocketDecoder.PONG, Unpooled.wrappedBuffer(payload));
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
        return writeMessage(isText ? WebSocketDecoder.TEXT : WebSocketDecoder.BINARY, bytes);
    }

    private ChannelFuture writeMessage(int opcode, ByteBuf payload) {
        int length = payload.readableBytes();
        ByteBuf header = channel.alloc().ioBuffer(2 + Long.BYTES).writeByte(WebSocketDecoder.FINAL | opcode);
        if (length <= WebSocketDecoder.MAX_SHORT_LENGTH) {
            header.writeByte(length);
        } else if (length <= Character.MAX_VALUE) {
            header.writeByte(WebSocketDecoder.LENGTH_16).writeShort(length);
        } else {
            header.writeByte(WebSocketDecoder.LENGTH_64).writeLong(length);
        }
        channel.write(header);
        return channel.write(payload);
    }

    private void writeHttp(String response) {
        channel.write(Unpooled.copiedBuffer(response, StandardCharsets.ISO_8859_1));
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
            writeMessage(WebSocketDecoder.CLOSE, Unpooled.copyShort(error == null ? NORMAL_CLOSURE : closeCode(error)));
        }
    }

    private static int closeCode(CoreError error) {
        if (error.isOutage()) {
            return GOING_AWAY;
        }
        return error.code() == ErrorCode.MALFORMED_FRAME ? PROTOCOL_ERROR : POLICY_VIOLATION;
    }

    /** The memory of an incomplete HTTP request. */
    public long heldBytes() {
        return handshake == null ? 0 : handshake.heldBytes();
    }
}
