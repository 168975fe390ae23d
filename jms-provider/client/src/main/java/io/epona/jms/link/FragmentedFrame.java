package io.epona.jms.link;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.FrameStream;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * Reassembles a frame whose fragments arrive over many turns of the event loop, without one turn that takes time in
 * proportion to its length. The message of a delivery goes straight into the array that the application will get, and
 * its checksum is computed on the way. Event loop only.
 */
final class FragmentedFrame implements FrameStream {
    /** Covers the fields that precede a message. A fragmented frame is far longer. */
    static final int HEAD_LENGTH = 256;

    /**
     * An array up to this length is allocated on the event loop. It is also how much may arrive early before the sender
     * is paused.
     */
    static final int INLINE_LENGTH = 2 * 1024 * 1024;

    private final int frameLength;
    private final LargeArrayAllocator allocator;
    private final Listener listener;
    private final NioBuffer head = NioBuffer.allocate(HEAD_LENGTH);
    private final CRC32C checksum = new CRC32C();

    /** The content that has arrived before its array. */
    private final List<byte[]> early = new ArrayList<>();

    private int receivedLength;

    /** Where {@link #content} starts in the frame: at the message, or at 0 if the frame does not end with one. */
    private int contentStart;

    /** Null unless the array is being allocated. */
    private CompletableFuture<byte[]> allocation;

    private byte[] content;
    private int filledLength;
    private boolean hasFailed;

    /** Gets one call, unless the frame stays incomplete. */
    interface Listener {
        /** @param message null if the buffer holds the whole frame, and not only the fields before its message */
        void onReassembled(DirectBuffer buffer, int frameLength, Message message);

        void onHeapExhausted(int frameLength);
    }

    /** An encoded message, with the checksum of these very bytes. */
    record Message(byte[] bytes, int checksum) {}

    FragmentedFrame(int frameLength, LargeArrayAllocator allocator, Listener listener) {
        assert frameLength > HEAD_LENGTH;
        this.frameLength = frameLength;
        this.allocator = allocator;
        this.listener = listener;
    }

    @Override
    public void write(DirectBuffer buffer, int offset, int length) {
        int headPart = Math.min(length, Math.max(0, HEAD_LENGTH - receivedLength));
        if (headPart > 0) {
            head.putBytes(receivedLength, buffer, offset, headPart);
            receivedLength += headPart;
            if (receivedLength == HEAD_LENGTH) {
                beginContent();
            }
        }
        if (length > headPart) {
            receivedLength += length - headPart;
            append(buffer, offset + headPart, length - headPart);
        }
        if (receivedLength == frameLength && !hasFailed) {
            complete();
        }
    }

    private void beginContent() {
        contentStart = messageStart();
        if (contentLength() <= INLINE_LENGTH) {
            adopt(LargeArrayAllocator.tryAllocate(contentLength()));
        } else {
            allocation = allocator.allocate(contentLength());
        }
        append(head, contentStart, HEAD_LENGTH - contentStart);
    }

    private int contentLength() {
        return frameLength - contentStart;
    }

    /** Returns 0 for another kind of frame, and for a malformed one, which its decoder then rejects. */
    private int messageStart() {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(head, 0);
        int start = Protocol.HEADER_LENGTH + header.blockLength() + Integer.BYTES;
        boolean endsWithMessage = (header.templateId() == DeliveryDecoder.TEMPLATE_ID
                        || header.templateId() == BrowsedDecoder.TEMPLATE_ID)
                && start <= HEAD_LENGTH
                && head.getInt(start - Integer.BYTES, ByteOrder.LITTLE_ENDIAN) == frameLength - start;
        return endsWithMessage ? start : 0;
    }

    private void append(DirectBuffer buffer, int offset, int length) {
        if (allocation != null && (allocation.isDone() || receivedLength == frameLength)) {
            // A complete frame cannot wait for its array, because the next frames would overtake it.
            adopt(allocation.cancel(false) ? LargeArrayAllocator.tryAllocate(contentLength()) : allocation.join());
        }
        if (content != null) {
            buffer.getBytes(offset, content, filledLength, length);
            onFilled(length);
        } else if (!hasFailed) {
            byte[] piece = new byte[length];
            buffer.getBytes(offset, piece);
            early.add(piece);
        }
    }

    /** @param array null if the heap has no room */
    private void adopt(byte[] array) {
        allocation = null;
        if (array == null) {
            hasFailed = true;
            early.clear();
            listener.onHeapExhausted(frameLength);
            return;
        }
        content = array;
        for (byte[] piece : early) {
            System.arraycopy(piece, 0, content, filledLength, piece.length);
            onFilled(piece.length);
        }
        early.clear();
    }

    private void onFilled(int length) {
        checksum.update(content, filledLength, length);
        filledLength += length;
    }

    private void complete() {
        if (contentStart == 0) {
            NioBuffer whole = new NioBuffer();
            whole.wrap(content);
            listener.onReassembled(whole, frameLength, null);
        } else {
            listener.onReassembled(head, frameLength, new Message(content, (int) checksum.getValue()));
        }
    }

    @Override
    public boolean isBusy() {
        return allocation != null && !allocation.isDone() && receivedLength >= INLINE_LENGTH;
    }

    @Override
    public void close() {
        if (allocation != null) {
            allocation.cancel(false);
        }
    }
}
