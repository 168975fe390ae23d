package io.epona.broker.replica;

import io.epona.buffer.NioBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

    private long term = BatchId.START.term();
    private BatchId last = BatchId.START;
    private int nextPart;
    private final List<byte[]> fragments = new ArrayList<>();

    /** Holds the content of the accepted fragments in place of {@link #fragments}; null if there is none. */
    private byte[] proposal;

    private int acceptedLength;

    /** Starts before the first batch. */
    public ReplicationBatchAssembler() {}

    /** Continues after a complete batch. */
    public static ReplicationBatchAssembler after(BatchId batchId) {
        ReplicationBatchAssembler assembler = new ReplicationBatchAssembler();
        assembler.term = batchId.term();
        assembler.last = batchId;
        return assembler;
    }

    /** Begins a term; fragments of earlier terms are ignored from now on. */
    public void onTerm(long newTerm) {
        term = newTerm;
        nextPart = 0;
        proposal = null;
        fragments.clear();
    }

    /**
     * Handles a committed fragment.
     *
     * @param part the fragment's index within its batch, from 0
     * @param isLast whether it is the batch's last fragment
     * @return whether the next batch is complete, and can be {@linkplain #take taken}
     */
    public boolean accept(BatchId batchId, int part, boolean isLast, DirectBuffer buffer, int offset, int length) {
        return accept(batchId, part, isLast, buffer, offset, length, null);
    }

    /**
     * Handles a committed fragment, and copies nothing of a batch that this node has proposed.
     *
     * @param proposed the whole batch, which nobody changes any more; null if this node does not have it
     */
    public boolean accept(
            BatchId batchId, int part, boolean isLast, DirectBuffer buffer, int offset, int length, byte[] proposed) {
        long next = last.term() == term ? last.sequence() + 1 : 1;
        if (batchId.term() != term || batchId.sequence() != next || part != nextPart) {
            return false;
        }
        if (part == 0) {
            fragments.clear();
            proposal = proposed;
            acceptedLength = 0;
        }
        acceptedLength += length;
        if (proposal == null) {
            byte[] fragment = new byte[length];
            buffer.getBytes(offset, fragment);
            fragments.add(fragment);
        } else if (isLast && acceptedLength != proposal.length) {
            throw new IllegalStateException("committed batch differs from the proposed one: batch=" + batchId
                    + " length=" + acceptedLength + " proposedLength=" + proposal.length);
        }
        nextPart = isLast ? 0 : part + 1;
        if (isLast) {
            last = batchId;
        }
        return isLast;
    }

    /** Returns the batch that has just been completed. Once for each. */
    public Fragments take() {
        Fragments complete = new Fragments(proposal == null ? List.copyOf(fragments) : List.of(proposal));
        proposal = null;
        fragments.clear();
        return complete;
    }

    /**
     * A batch in its fragments. Joining those of a large one takes too long for the thread that sends Raft's
     * heartbeats.
     */
    public record Fragments(List<byte[]> contents) {
        /** The length of the batch. */
        public int length() {
            int length = 0;
            for (byte[] content : contents) {
                length += content.length;
            }
            return length;
        }

        /** The batch, which fills the buffer. */
        public DirectBuffer join() {
            NioBuffer batch = new NioBuffer();
            batch.wrap(contents.size() == 1 ? contents.getFirst() : joinAt(0));
            return batch;
        }

        /** Like {@link #join()}, but uses the start of the given array if the batch fits. */
        public DirectBuffer join(byte[] reused) {
            int length = length();
            if (contents.size() == 1 || length > reused.length) {
                return join();
            }
            contents.forEach(ByteBuffer.wrap(reused)::put);
            NioBuffer batch = new NioBuffer();
            batch.wrap(reused, 0, length);
            return batch;
        }

        private byte[] joinAt(int offset) {
            ByteBuffer joined = ByteBuffer.allocate(offset + length()).position(offset);
            contents.forEach(joined::put);
            return joined.array();
        }
    }

    /** Serializes the state for a snapshot. */
    public byte[] save() {
        List<byte[]> accepted = proposal == null ? fragments : List.of(Arrays.copyOf(proposal, acceptedLength));
        byte[] bytes = new Fragments(nextPart == 0 ? List.of() : accepted).joinAt(STATE_LENGTH);
        NioBuffer state = new NioBuffer();
        state.wrap(bytes);
        state.putLong(0, term, ORDER);
        state.putLong(Long.BYTES, last.term(), ORDER);
        state.putLong(2 * Long.BYTES, last.sequence(), ORDER);
        state.putLong(3 * Long.BYTES, nextPart, ORDER);
        return bytes;
    }

    /** Restores the state from the result of {@link #save}. */
    public void restore(byte[] bytes) {
        NioBuffer state = new NioBuffer();
        state.wrap(bytes);
        term = state.getLong(0, ORDER);
        last = new BatchId(state.getLong(Long.BYTES, ORDER), state.getLong(2 * Long.BYTES, ORDER));
        nextPart = (int) state.getLong(3 * Long.BYTES, ORDER);
        proposal = null;
        fragments.clear();
        fragments.add(Arrays.copyOfRange(bytes, STATE_LENGTH, bytes.length));
    }
}
