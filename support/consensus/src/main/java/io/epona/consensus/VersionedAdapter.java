package io.epona.consensus;

import io.aeron.Subscription;
import io.aeron.logbuffer.Header;
import io.epona.shaded.io.aeron.cluster.ConsensusAdapter;
import io.epona.shaded.io.aeron.cluster.ConsensusModuleAgent;
import org.agrona.DirectBuffer;

/**
 * Drops the consensus messages of nodes of another cluster or with another member list, so that every quorum is one of
 * a single list. Aeron alone counts votes and acknowledgements by member number, from any machine. Confined to the
 * module's thread.
 */
public final class VersionedAdapter extends ConsensusAdapter {
    private final VersionedPublisher publisher;

    /** Called by Aeron. */
    public VersionedAdapter(Subscription subscription, ConsensusModuleAgent agent) {
        super(subscription, agent);
        publisher = (VersionedPublisher) agent.consensusPublisher;
    }

    @Override
    public void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
        if (publisher.matches(header.reservedValue())) {
            super.onFragment(buffer, offset, length, header);
        }
    }
}
