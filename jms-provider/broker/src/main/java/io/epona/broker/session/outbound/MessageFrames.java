package io.epona.broker.session.outbound;

import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.ExternalBody;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;

/**
 * Writes a frame that consists of a head and a message. The head is the SBE header, the block and the message's length.
 * A large message is not copied into the frame, but shared with the other frames that carry it, and an external body is
 * streamed.
 */
final class MessageFrames {
    private MessageFrames() {}

    /** Returns the buffer in which to encode header and block, at {@link #offset}. */
    static MutableDirectBuffer begin(ClientSocket socket, int headLength, QueuedMessageReader message) {
        if (!isLarge(message)) {
            return socket.begin(headLength + message.length());
        }
        NioBuffer head = new NioBuffer();
        head.wrap(new byte[headLength]);
        return head;
    }

    static int offset(ClientSocket socket, QueuedMessageReader message) {
        return isLarge(message) ? 0 : socket.offset();
    }

    static void end(
            ClientSocket socket, MutableDirectBuffer buffer, int headLength, long number, QueuedMessageReader message) {
        ExternalBody body = message.externalBody();
        if (body != null) {
            byte[] prefix = body.prefix(message.buffer(), message.offset(), message.length());
            NioBuffer start = new NioBuffer();
            start.wrap(Arrays.copyOf(buffer.byteArray(), headLength + prefix.length));
            start.putInt(headLength - Integer.BYTES, prefix.length + body.length(), ByteOrder.LITTLE_ENDIAN);
            start.putBytes(headLength, prefix);
            socket.writeStreamed(start, message.readBody());
            return;
        }
        int headEnd = offset(socket, message) + headLength;
        buffer.putInt(headEnd - Integer.BYTES, message.length(), ByteOrder.LITTLE_ENDIAN);
        if (isLarge(message)) {
            socket.writeLarge(buffer, number, message.checksum(), message.buffer(), message.offset(), message.length());
        } else {
            buffer.putBytes(headEnd, message.buffer(), message.offset(), message.length());
            socket.end(headLength + message.length());
        }
    }

    private static boolean isLarge(QueuedMessageReader message) {
        return message.length() > Protocol.LARGE_FRAME_LENGTH || message.externalBody() != null;
    }
}
