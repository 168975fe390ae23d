package io.epona.broker.replica;

import io.epona.buffer.NioBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Filters committed proposals, identically on every node, and reassembles large batches from their fragments. A leader
 * retries every proposal that it does not know to be committed, so fragments may be duplicated, or arrive late from a
 * deposed leader.
 *
 * <p>A fragment is accepted only if it is the next one from the leader of the current term.
 */
public final class ReplicationBatchAssembler {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int STATE_LENGTH = 4 * Long.BYTES;

    private long term = Place.START.term();
    private Place last = Place.START;
    private int nextPart;
    private final NioBuffer batch = NioBuffer.growable(4096);
    private int batchLength;

    /** Starts before the first batch. */
    public ReplicationBatchAssembler() {}

    /** Continues after a complete batch. */
    public static ReplicationBatchAssembler after(Place batchId) {
        ReplicationBatchAssembler assembler = new ReplicationBatchAssembler();
        assembler.term = batchId.term();
        assembler.last = batchId;
        return assembler;
    }

    /** Begins a term; fragments of earlier terms are ignored from now on. */
    public void onTerm(long newTerm) {
        term = newTerm;
        nextPart = 0;
        batchLength = 0;
    }

    /**
     * Handles a committed fragment.
     *
     * @param part the fragment's index within its batch, from 0
     * @param isLast whether it is the batch's last fragment
     * @return whether {@link #batch()} now holds the next complete batch
     */
    public boolean accept(Place batchId, int part, boolean isLast, DirectBuffer buffer, int offset, int length) {
        long next = last.term() == term ? last.sequence() + 1 : 1;
        if (batchId.term() != term || batchId.sequence() != next || part != nextPart) {
            return false;
        }
        if (part == 0) {
            batchLength = 0;
        }
        batch.checkLimit(batchLength + length);
        batch.putBytes(batchLength, buffer, offset, length);
        batchLength += length;
        nextPart = isLast ? 0 : part + 1;
        if (isLast) {
            last = batchId;
        }
        return isLast;
    }

    /** The content of the last complete batch, valid until the next fragment. */
    public DirectBuffer batch() {
        return batch;
    }

    /** The length of {@link #batch()}. */
    public int batchLength() {
        return batchLength;
    }

    /** Serializes the state for a snapshot. */
    public byte[] save() {
        int partial = nextPart == 0 ? 0 : batchLength;
        byte[] bytes = new byte[STATE_LENGTH + partial];
        NioBuffer state = new NioBuffer();
        state.wrap(bytes);
        state.putLong(0, term, ORDER);
        state.putLong(Long.BYTES, last.term(), ORDER);
        state.putLong(2 * Long.BYTES, last.sequence(), ORDER);
        state.putLong(3 * Long.BYTES, nextPart, ORDER);
        state.putBytes(STATE_LENGTH, batch, 0, partial);
        return bytes;
    }

    /** Restores the state from the result of {@link #save}. */
    public void restore(byte[] bytes) {
        NioBuffer state = new NioBuffer();
        state.wrap(bytes);
        term = state.getLong(0, ORDER);
        last = new Place(state.getLong(Long.BYTES, ORDER), state.getLong(2 * Long.BYTES, ORDER));
        nextPart = (int) state.getLong(3 * Long.BYTES, ORDER);
        batchLength = bytes.length - STATE_LENGTH;
        batch.checkLimit(batchLength);
        batch.putBytes(0, state, STATE_LENGTH, batchLength);
    }
}
