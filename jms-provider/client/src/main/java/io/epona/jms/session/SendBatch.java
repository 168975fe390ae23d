package io.epona.jms.session;

import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.message.FixedFields;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/**
 * The messages of one send frame, laid out as a {@link MessageBatch}: consecutive sends of a session to one
 * destination.
 *
 * <p>A batch starts with one message. The {@link FrameWriter} keeps it open while it is the connection's last frame and
 * has not been flushed, and the session appends to it without the writer's lock. No send waits for that: a batch is
 * whatever accumulates until the next flush. An append and the writer's close race for one atomic field, so a message
 * is either in the frame or starts the next.
 *
 * <p>Guarded by the session lock, apart from {@link #takeEnd} and {@link #onCopied}, which run under the writer's.
 */
public final class SendBatch {
    private static final int CLOSED = -1;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final AtomicIntegerFieldUpdater<SendBatch> OPEN_END =
            AtomicIntegerFieldUpdater.newUpdater(SendBatch.class, "openEnd");

    private final boolean isTransacted;
    private final long firstSequence;
    private final EncodedMessageSlice first;

    private int count = 1;
    /** The array offsets at which the messages end, and up to which they may grow. */
    private int end;

    private int limit;

    /** The largest message that the link accepts. */
    private int messageLimit;

    private boolean acceptsCompression;

    /** The end as the writer sees it, while the batch is open. */
    private volatile int openEnd = CLOSED;

    /** Makes the writer copy the batch; null unless the writer has yet to read the array. */
    private volatile Runnable closer;

    /**
     * @param firstSequence 0 for sends that are not confirmed; in a transaction, the first message's index
     * @param room how many bytes of the array behind the first message the batch may use
     */
    public SendBatch(boolean isTransacted, long firstSequence, EncodedMessageSlice first, int room) {
        this.isTransacted = isTransacted;
        this.firstSequence = firstSequence;
        this.first = first;
        this.end = first.offset() + first.length();
        this.limit = end + room;
    }

    public boolean isTransacted() {
        return isTransacted;
    }

    public long firstSequence() {
        return firstSequence;
    }

    public long lastSequence() {
        return firstSequence == 0 ? 0 : firstSequence + count - 1;
    }

    public EncodedMessageSlice first() {
        return first;
    }

    public int count() {
        return count;
    }

    /** The offset in the array behind the last message. */
    public int end() {
        return end;
    }

    /**
     * Adds a copy of the message to the frame, unless the batch is closed or full, or the message does not continue it.
     */
    public boolean tryAppend(boolean isInTransaction, long sequence, EncodedMessageSlice message) {
        int length = message.length();
        if (openEnd == CLOSED
                || length > limit - end - MessageBatch.ENTRY_HEADER_LENGTH
                || isInTransaction != isTransacted
                || sequence != (firstSequence == 0 ? 0 : firstSequence + count)
                || length > messageLimit
                || !acceptsCompression && message.isCompressed()
                || !hasSameDestination(message)) {
            return false;
        }
        byte[] array = first.array();
        int at = end + MessageBatch.ENTRY_HEADER_LENGTH;
        INT.set(array, end, MessageChecksum.of(message.array(), message.offset(), length));
        INT.set(array, end + Integer.BYTES, length);
        System.arraycopy(message.array(), message.offset(), array, at, length);
        if (!OPEN_END.compareAndSet(this, end, at + length)) {
            return false;
        }
        end = at + length;
        count++;
        return true;
    }

    private boolean hasSameDestination(EncodedMessageSlice message) {
        return FixedFields.haveSameDestination(first.array(), first.offset(), message.array(), message.offset());
    }

    /** Ends the frame. On return the writer no longer reads the array, which may then be reused. */
    public void close() {
        Runnable pending = closer;
        if (pending != null) {
            pending.run();
        }
    }

    /** Closes the batch, and returns each message as a batch of one in the same array. */
    public List<SendBatch> split() {
        close();
        List<SendBatch> parts = new ArrayList<>(count);
        EncodedMessageSlice message = first;
        parts.add(new SendBatch(isTransacted, firstSequence, message, 0));
        for (int i = 1; i < count; i++) {
            int entry = message.offset() + message.length();
            int length = (int) INT.get(first.array(), entry + Integer.BYTES);
            message = new EncodedMessageSlice(first.array(), entry + MessageBatch.ENTRY_HEADER_LENGTH, length);
            parts.add(new SendBatch(isTransacted, firstSequence == 0 ? 0 : firstSequence + i, message, 0));
        }
        return parts;
    }

    /**
     * Lets the batch grow by at most this many bytes, of messages that the link accepts as they are.
     *
     * @param copy makes the writer call {@link #takeEnd} and {@link #onCopied}
     * @return false if there is no room, in which case the batch stays closed
     */
    boolean open(int room, int linkMessageLimit, boolean isCompressionAccepted, Runnable copy) {
        assert count == 1 && openEnd == CLOSED;
        limit = Math.min(limit, end + room);
        if (limit - end <= MessageBatch.ENTRY_HEADER_LENGTH) {
            return false;
        }
        messageLimit = linkMessageLimit;
        acceptsCompression = isCompressionAccepted;
        closer = copy;
        openEnd = end;
        return true;
    }

    /** Closes an open batch, and returns the offset at which its messages end. */
    int takeEnd() {
        return OPEN_END.getAndSet(this, CLOSED);
    }

    void onCopied() {
        closer = null;
    }
}
