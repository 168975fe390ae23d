package io.epona.consensus;

import io.aeron.Subscription;
import io.aeron.logbuffer.Header;
import io.epona.shaded.io.aeron.cluster.ConsensusAdapter;
import io.epona.shaded.io.aeron.cluster.ConsensusModuleAgent;
import org.agrona.DirectBuffer;

/**
 * Drops the consensus messages of nodes with another member list, so that every quorum is one of a single list. Aeron alone counts
 * votes and acknowledgements by member number, from any machine. Confined to the module's thread.
 */
public final class EpochAdapter extends ConsensusAdapter {
    private final EpochPublisher publisher;

    /** Called by Aeron. */
    public EpochAdapter(Subscription subscription, ConsensusModuleAgent agent) {
        super(subscription, agent);
        publisher = (EpochPublisher) agent.consensusPublisher;
    }

    @Override
    public void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
        if (header.reservedValue() == publisher.epoch()) {
            super.onFragment(buffer, offset, length, header);
        }
    }
}
