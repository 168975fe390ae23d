package io.epona.consensus;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import io.epona.shaded.io.aeron.cluster.ConsensusPublisher;

/**
 * Stamps each consensus message with the version of the sender's member list. The stamp is the frame's reserved value,
 * which Aeron leaves at 0, the version of a list that has never changed. A learner also sends under an id of its own,
 * since it may have the number of the member that it is to replace. Confined to the module's thread.
 */
public final class VersionedPublisher extends ConsensusPublisher {
    private long version;
    private int idOffset;

    /** Called by Aeron. */
    public VersionedPublisher() {}

    /** Called by Aeron in place of {@link BufferClaim#commit}. */
    public static void commit(BufferClaim claim, ConsensusPublisher publisher) {
        claim.reservedValue(((VersionedPublisher) publisher).version).commit();
    }

    long version() {
        return version;
    }

    void setVersion(long next, boolean isLearner) {
        version = next;
        idOffset = isLearner ? CorrectedContext.LEARNER_ID_OFFSET : 0;
    }

    @Override
    public void canvassPosition(ExclusivePublication to, long logTerm, long position, long term, int sender) {
        super.canvassPosition(to, logTerm, position, term, sender + idOffset);
    }

    @Override
    public boolean requestVote(ExclusivePublication to, long logTerm, long position, long term, int sender) {
        return super.requestVote(to, logTerm, position, term, sender + idOffset);
    }

    @Override
    public boolean appendPosition(ExclusivePublication to, long term, long position, int sender, short flags) {
        return super.appendPosition(to, term, position, sender + idOffset, flags);
    }

    @Override
    public boolean catchupPosition(ExclusivePublication to, long term, long position, int sender, String endpoint) {
        return super.catchupPosition(to, term, position, sender + idOffset, endpoint);
    }
}
