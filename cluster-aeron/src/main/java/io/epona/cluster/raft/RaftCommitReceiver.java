package io.epona.cluster.raft;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.logbuffer.Header;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ReplicationBatchAssembler;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.log.RaftProposalFragment;
import io.epona.shaded.io.aeron.cluster.codecs.CloseReason;
import io.epona.shaded.io.aeron.cluster.service.ClientSession;
import io.epona.shaded.io.aeron.cluster.service.Cluster;
import io.epona.shaded.io.aeron.cluster.service.ClusteredService;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The clustered service: receives committed Raft entries from Aeron, and queues the complete batches. Aeron would
 * swallow an exception and continue with the next entry, so that this node diverged silently; any failure therefore
 * takes the node out of the cluster.
 */
final class RaftCommitReceiver implements ClusteredService {
    private static final int SNAPSHOT_CHUNK = 32 * 1024;
    private static final int FRAGMENTS = 10;

    private final RaftCommittedEventQueue events;
    private final PendingRaftProposals proposals;
    private final Consumer<BatchId> onCommitted;
    private final Consumer<Throwable> onFault;
    private final ReplicationBatchAssembler assembler = new ReplicationBatchAssembler();
    private final RaftProposalFragment fragment = new RaftProposalFragment();
    private final MembershipStore membership;
    private Cluster cluster;
    private long appliedTerm = -1;
    private boolean isFaulty;

    RaftCommitReceiver(
            RaftCommittedEventQueue events,
            MembershipStore membership,
            PendingRaftProposals proposals,
            Consumer<BatchId> onCommitted,
            Consumer<Throwable> onFault) {
        this.proposals = proposals;
        this.onCommitted = onCommitted;
        this.events = events;
        this.membership = membership;
        this.onFault = onFault;
    }

    /** Without room the service must skip its turn: if it waited, the node would send no heartbeats. */
    boolean hasRoom() {
        return !events.isFull();
    }

    /** The latest term before which all entries are applied. */
    long appliedTerm() {
        return appliedTerm;
    }

    private void guard(Runnable step) {
        if (isFaulty) {
            return;
        }
        try {
            step.run();
        } catch (Throwable e) {
            isFaulty = true;
            onFault.accept(e);
        }
    }

    @Override
    public void onStart(Cluster startedCluster, Image snapshot) {
        cluster = startedCluster;
        if (snapshot != null) {
            assembler.restore(read(snapshot, cluster.idleStrategy()));
        }
    }

    private static byte[] read(Image snapshot, IdleStrategy idle) {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        while (!snapshot.isEndOfStream()) {
            int fragments = snapshot.poll(
                    (buffer, offset, length, _) -> {
                        byte[] chunk = new byte[length];
                        buffer.getBytes(offset, chunk);
                        state.writeBytes(chunk);
                    },
                    FRAGMENTS);
            if (fragments == 0 && snapshot.isClosed()) {
                throw new IllegalStateException("snapshot ended early: length=" + state.size());
            }
            idle.idle(fragments);
        }
        return state.toByteArray();
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        guard(() -> {
            fragment.wrap(buffer, offset, length);
            if (fragment.isMembership()) {
                adopt(buffer.getStringWithoutLengthUtf8(fragment.contentOffset(), fragment.contentLength()));
            } else if (assembler.accept(
                    fragment.batchId(),
                    fragment.part(),
                    fragment.isLast(),
                    buffer,
                    fragment.contentOffset(),
                    fragment.contentLength(),
                    proposals.contentOf(fragment.batchId()))) {
                onCommitted.accept(fragment.batchId());
                proposals.onCommitted(fragment.batchId());
                events.add(new RaftCommittedEventQueue.Batch(fragment.batchId(), assembler.take(), header.position()));
            }
        });
    }

    /** No snapshot holds the membership, so it must be durable before the next entry is applied. */
    private void adopt(String text) {
        try {
            membership.adopt(Membership.parse(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onNewLeadershipTermEvent(
            long term,
            long logPosition,
            long timestamp,
            long termBaseLogPosition,
            int leader,
            int logSession,
            TimeUnit timeUnit,
            int appVersion) {
        guard(() -> {
            assembler.onTerm(term);
            appliedTerm = term;
            events.add(new RaftCommittedEventQueue.Term(term));
        });
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {
        UnsafeBuffer state = new UnsafeBuffer(assembler.save());
        int offset = 0;
        while (offset < state.capacity()) {
            int length = Math.min(SNAPSHOT_CHUNK, state.capacity() - offset);
            long result = snapshot.offer(state, offset, length);
            if (result > 0) {
                offset += length;
            } else if (result == Publication.CLOSED || result == Publication.NOT_CONNECTED) {
                throw new IllegalStateException("snapshot cannot be written: result=" + result);
            } else {
                cluster.idleStrategy().idle();
            }
        }
        events.add(new RaftCommittedEventQueue.Snapshot(cluster.logPosition()));
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {
        // The leader is identified by its proposals.
    }

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {
        // The proposer is notified too, and opens another session.
    }

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {
        // There are no timers.
    }

    @Override
    public void onRoleChange(Cluster.Role newRole) {
        // This callback comes late on a partitioned node; the role counter is quicker.
    }

    @Override
    public void onTerminate(Cluster terminated) {
        // The cluster is never terminated as a whole.
    }
}
