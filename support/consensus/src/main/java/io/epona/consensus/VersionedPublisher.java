package io.epona.consensus;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import io.epona.shaded.io.aeron.cluster.ConsensusPublisher;

/**
 * Gives each consensus message its {@link MessageStamp}. A learner also sends under an id of its own,
 * since it may have the number of the member that it is to replace. Confined to the module's thread.
 */
public final class VersionedPublisher extends ConsensusPublisher {
    private CorrectedContext context;
    private long version;
    private int idOffset;

    /** Called by Aeron. */
    public VersionedPublisher() {}

    /** Called by Aeron in place of {@link BufferClaim#commit}. */
    public static void commit(BufferClaim claim, ConsensusPublisher publisher) {
        VersionedPublisher sender = (VersionedPublisher) publisher;
        claim.reservedValue(MessageStamp.of(sender.version, sender.context.stampedClusterId()))
                .commit();
    }

    void setContext(CorrectedContext module) {
        context = module;
    }

    /** Whether a received stamp is that of a node of this cluster with this member list. */
    boolean matches(long stamp) {
        return MessageStamp.matches(stamp, version, context.knownClusterId());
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
