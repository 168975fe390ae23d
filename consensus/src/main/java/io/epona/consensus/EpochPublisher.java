package io.epona.consensus;

import io.aeron.logbuffer.BufferClaim;
import io.epona.shaded.io.aeron.cluster.ConsensusPublisher;

/**
 * Stamps each consensus message with the epoch of the sender's member list. The stamp is the frame's reserved value, which Aeron
 * leaves at 0, the epoch of a list that has never changed. Confined to the module's thread.
 */
public final class EpochPublisher extends ConsensusPublisher {
    private long epoch;

    /** Called by Aeron. */
    public EpochPublisher() {}

    /** Called by Aeron in place of {@link BufferClaim#commit}. */
    public static void commit(BufferClaim claim, ConsensusPublisher publisher) {
        claim.reservedValue(((EpochPublisher) publisher).epoch).commit();
    }

    long epoch() {
        return epoch;
    }

    void setEpoch(long next) {
        epoch = next;
    }
}
