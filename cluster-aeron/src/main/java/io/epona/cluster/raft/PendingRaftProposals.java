package io.epona.cluster.raft;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.protocol.DataHeaderFlyweight;
import io.epona.broker.replica.BatchId;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftProposalFragment;
import io.epona.shaded.io.aeron.cluster.client.AeronCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's uncommitted proposals. Aeron does not acknowledge an ingress message, and silently drops one for a
 * closed session. So a batch is kept until it is committed, and all kept batches are offered again on each new session.
 * Confined to the Raft thread, except for {@link #add}.
 */
final class PendingRaftProposals {
    private static final Logger LOGGER = LoggerFactory.getLogger(PendingRaftProposals.class);

    /** Fills one frame of the ingress, so that a fragment is written in place and Aeron need not reassemble it. */
    static final int MAX_CONTENT = NodeSettings.MAX_LOG_MTU
            - DataHeaderFlyweight.HEADER_LENGTH
            - AeronCluster.SESSION_HEADER_LENGTH
            - RaftProposalFragment.HEADER_LENGTH;

    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Queue<Proposal> incoming = new ConcurrentLinkedQueue<>();
    private final ArrayDeque<Proposal> offered = new ArrayDeque<>();
    private final ArrayDeque<Proposal> waiting = new ArrayDeque<>();
    private final BufferClaim claim = new BufferClaim();
    private final UnsafeBuffer frame = new UnsafeBuffer();
    private final IdleStrategy idle;
    private final NanoClock clock;
    private AeronCluster.AsyncConnect connecting;
    private AeronCluster session;
    private long lastOfferNs;
    private long term = AeronNodeLifecycle.NOT_LEADER;

    /** The last membership of this term, or null. It is offered once on each session; nodes ignore the repetitions. */
    private Membership membership;

    private boolean isMembershipDue;

    private static final class Proposal {
        private final BatchId batchId;
        private final byte[] batch;
        private int part;
        private int start;

        Proposal(BatchId batchId, byte[] batch) {
            this.batchId = batchId;
            this.batch = batch;
        }
    }

    PendingRaftProposals(IdleStrategy idle, NanoClock clock) {
        this.idle = idle;
        this.clock = clock;
    }

    /** Any thread. */
    void add(BatchId batchId, byte[] batch) {
        incoming.add(new Proposal(batchId, batch));
    }

    /** Keeps the first proposal for a version, so that the log never has two different ones. */
    void add(Membership next, long leaderTerm) {
        if (leaderTerm == term && (membership == null || membership.version() < next.version())) {
            membership = next;
            isMembershipDue = true;
        }
    }

    /** The content of a batch if it is the next that this node expects to be committed; otherwise null. */
    byte[] contentOf(BatchId batchId) {
        Proposal next = offered.isEmpty() ? waiting.peekFirst() : offered.peekFirst();
        return next != null && next.batchId.equals(batchId) ? next.batch : null;
    }

    /** A batch is committed, and with it all earlier ones. */
    void onCommitted(BatchId batchId) {
        removeUpTo(batchId, offered);
        if (offered.isEmpty()) {
            removeUpTo(batchId, waiting);
        }
    }

    private static void removeUpTo(BatchId batchId, ArrayDeque<Proposal> proposals) {
        while (!proposals.isEmpty() && proposals.peekFirst().batchId.compareTo(batchId) <= 0) {
            proposals.removeFirst();
        }
    }

    /**
     * Offers what there is, as far as Aeron takes it.
     *
     * @param leaderTerm the term that this node leads; nobody waits for the proposals of any other
     * @return whether something is left that should be tried again soon
     */
    boolean offer(Aeron aeron, long leaderTerm) {
        if (leaderTerm != term) {
            term = leaderTerm;
            membership = null;
            isMembershipDue = false;
            disconnect();
            waiting.clear();
            offered.clear();
        }
        for (Proposal next = incoming.poll(); next != null; next = incoming.poll()) {
            if (next.batchId.term() == term) {
                waiting.addLast(next);
            }
        }
        return term != AeronNodeLifecycle.NOT_LEADER && offerWaiting(aeron);
    }

    private boolean offerWaiting(Aeron aeron) {
        try {
            if (session == null && !connect(aeron)) {
                return true;
            }
            session.pollEgress();
            isMembershipDue = isMembershipDue && !offerMembership();
            while (!waiting.isEmpty()) {
                long result = offer(waiting.peekFirst());
                if (result == Publication.CLOSED || result == Publication.NOT_CONNECTED || session.isClosed()) {
                    reconnect();
                    return true;
                } else if (result < 0) {
                    return true;
                }
                lastOfferNs = clock.nanoTime();
            }
            if (session.isClosed()) {
                reconnect();
            } else if (clock.nanoTime() - lastOfferNs > KEEP_ALIVE_NS && session.sendKeepAlive()) {
                lastOfferNs = clock.nanoTime();
            }
        } catch (AeronException e) {
            LOGGER.info("proposals are offered anew: cause={}", e.getMessage());
            reconnect();
            return true;
        }
        return isMembershipDue;
    }

    private boolean offerMembership() {
        byte[] text = membership.text().getBytes(StandardCharsets.UTF_8);
        UnsafeBuffer entry = new UnsafeBuffer(new byte[RaftProposalFragment.HEADER_LENGTH + text.length]);
        RaftProposalFragment.writeHeader(entry, new BatchId(term, RaftProposalFragment.MEMBERSHIP), 0, true);
        entry.putBytes(RaftProposalFragment.HEADER_LENGTH, text);
        return session.offer(entry, 0, entry.capacity()) > 0;
    }

    private boolean connect(Aeron aeron) {
        if (connecting == null) {
            connecting = AeronCluster.asyncConnect(new AeronCluster.Context()
                    .aeron(aeron)
                    .ownsAeronClient(false)
                    .ingressChannel(AeronAgentLauncher.INGRESS_CHANNEL)
                    .idleStrategy(idle)
                    .egressChannel("aeron:ipc?term-length=64k")
                    .egressListener((_, _, _, _, _, _) -> {}));
        }
        session = connecting.poll();
        if (session != null) {
            connecting = null;
            lastOfferNs = clock.nanoTime();
        }
        return session != null;
    }

    private long offer(Proposal proposal) {
        while (true) {
            int length = Math.min(MAX_CONTENT, proposal.batch.length - proposal.start);
            boolean isLast = proposal.start + length == proposal.batch.length;
            int fragmentLength = RaftProposalFragment.HEADER_LENGTH + length;
            long result = session.tryClaim(fragmentLength, claim);
            if (result < 0) {
                return result;
            }
            frame.wrap(claim.buffer(), claim.offset() + AeronCluster.SESSION_HEADER_LENGTH, fragmentLength);
            RaftProposalFragment.writeHeader(frame, proposal.batchId, proposal.part, isLast);
            frame.putBytes(RaftProposalFragment.HEADER_LENGTH, proposal.batch, proposal.start, length);
            claim.commit();
            proposal.part++;
            proposal.start += length;
            if (isLast) {
                offered.addLast(waiting.removeFirst());
                return result;
            }
        }
    }

    private void reconnect() {
        disconnect();
        isMembershipDue = membership != null;
        while (!offered.isEmpty()) {
            waiting.addFirst(offered.removeLast());
        }
        waiting.forEach(proposal -> {
            proposal.part = 0;
            proposal.start = 0;
        });
    }

    void disconnect() {
        if (connecting != null) {
            connecting.close();
            connecting = null;
        }
        if (session != null) {
            session.close();
            session = null;
        }
    }
}
