package io.epona.broker.replica;

import io.epona.buffer.NioBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Decides which proposals count, alike on every node, and puts long batches together. A leader proposes again whatever it does
 * not know to be agreed, so parts come repeatedly, and some come late from a leader whose term is over.
 *
 * <p>A part counts if it is the next one of the broker that began in this term.
 */
public final class BatchOrder {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int STATE_LENGTH = 4 * Long.BYTES;

    private long term = Place.START.term();
    private Place last = Place.START;
    private int nextPart;
    private final NioBuffer batch = NioBuffer.growable(4096);
    private int batchLength;

    /** Nothing was agreed yet. */
    public BatchOrder() {}

    /** Continues after a complete batch. */
    public static BatchOrder after(Place place) {
        BatchOrder order = new BatchOrder();
        order.term = place.term();
        order.last = place;
        return order;
    }

    /** A term begins: nothing of former ones counts any more. */
    public void onTerm(long newTerm) {
        term = newTerm;
        nextPart = 0;
        batchLength = 0;
    }

    /**
     * A part was agreed.
     *
     * @param part counts from 0 in each batch
     * @param isLast whether it ends the batch
     * @return whether {@link #batch()} is whole, so that it is the next one
     */
    public boolean accept(Place place, int part, boolean isLast, DirectBuffer buffer, int offset, int length) {
        long next = last.term() == term ? last.sequence() + 1 : 1;
        if (place.term() != term || place.sequence() != next || part != nextPart) {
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
            last = place;
        }
        return isLast;
    }

    /** The content of the batch that has come last, valid until the next part. */
    public DirectBuffer batch() {
        return batch;
    }

    /** How long that is. */
    public int batchLength() {
        return batchLength;
    }

    /** All that a node has to know to go on from here. */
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

    /** Goes on from what {@link #save} gave. */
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
