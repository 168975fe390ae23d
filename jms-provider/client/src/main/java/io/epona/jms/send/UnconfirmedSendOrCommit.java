package io.epona.jms.send;

import io.epona.jms.receive.AckRange;
import io.epona.jms.session.SendBatch;
import java.util.List;

/** Sends or a commit whose outcome is not yet known; they are kept to be resent after a reconnect. */
sealed interface UnconfirmedSendOrCommit {
    /** The session sequence whose confirmation settles all of this entry. */
    long settledBy();

    /**
     * The messages of one frame.
     *
     * @param commitSequence that of the commit which settles them; 0 outside a transaction
     * @param chunk holds the batch's bytes
     */
    record Sends(long commitSequence, SendBatch batch, ResendBufferArena.Chunk chunk)
            implements UnconfirmedSendOrCommit {
        @Override
        public long settledBy() {
            return batch.isTransacted() ? commitSequence : batch.lastSequence();
        }
    }

    /** The commit of a transaction. */
    record Commit(long settledBy, int sendCount, List<AckRange> ranges) implements UnconfirmedSendOrCommit {}
}
