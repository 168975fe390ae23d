package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.TransactionParticipant;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.MultiShardBranch;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.XidFormat;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import javax.transaction.xa.XAException;

/**
 * Commits and rolls back the local transactions of a JMS session, and owns the {@linkplain CommitOutcome outcome} of
 * the last one; {@code acknowledge()} is by default a commit too. Each shard is a {@link TransactionParticipant}, and a
 * single broker is the only one. Work on one shard commits there directly. Work on several becomes a
 * {@linkplain MultiShardBranch cross-shard transaction}. Any thread; methods block through a reconnect, and take the
 * session lock themselves.
 */
public final class CommitCoordinator {
    private final SessionShards shards;
    private final SessionLock lock;
    private final ClientPlatform platform;
    /** Whether a cross-shard commit returns once its coordinator has decided. */
    private final boolean isEarly;
    /** Null until the first cross-shard transaction. */
    private RandomGenerator random;

    private CommitOutcome outcome = CommitOutcome.NONE;

    /** Whether a call in the current transaction has failed because of a shard. */
    private boolean hasShardFailure;

    CommitCoordinator(SessionShards shards, ClientPlatform platform, boolean isEarly) {
        this.isEarly = isEarly;
        this.shards = shards;
        this.lock = shards.lock();
        this.platform = platform;
    }

    private void moveTo(CommitOutcome next) {
        if (!outcome.permits(next)) {
            throw new IllegalStateException("illegal commit outcome transition: from=" + outcome + " to=" + next);
        }
        if (outcome == CommitOutcome.RUNNING) {
            lock.signalResponse();
        }
        outcome = next;
    }

    /** Waits for the outcome of the last commit before a transacted send. The session lock must be held. */
    void beforeSend() throws JMSException {
        if (shards.isTransacted()) {
            settleLastCommit();
        }
    }

    /** Called when a send has failed because its shard is unreachable. Lock held. */
    void onShardUnreachable() {
        hasShardFailure |= shards.isTransacted();
    }

    /** See {@link ShardedSession#onRecalled}. */
    void onRecalled() {
        hasShardFailure = true;
    }

    /**
     * Commits or, in a session that is not transacted, acknowledges everything delivered: atomically, and with an
     * outcome that is known even after a reconnect. Blocks until the broker confirms it. After an interrupt or a
     * timeout, the next call on the session first waits for the outcome.
     *
     * @throws JMSException with {@link ErrorCode#TRANSACTION_ROLLED_BACK} or {@link ErrorCode#TAKEN_BY_OTHERS} if it
     *     has had no effect; the messages are then redelivered
     */
    public void commit() throws JMSException {
        lock.lock();
        try {
            shards.checkOpen();
            List<ClientSession> working;
            do {
                settleLastCommit();
                working = awaitWorking();
            } while (!outcome.isSettled());
            hasShardFailure = false;
            if (working.size() == 1) {
                ClientSession only = working.get(0);
                moveTo(new CommitOutcome.Pending(only, only.transactions().beginCommit()));
                rollBackIfFailed(awaitOutcome());
            } else if (!working.isEmpty()) {
                moveTo(CommitOutcome.RUNNING);
                rollBackIfFailed(decide(prepare(working), working));
            } else if (outcome instanceof CommitOutcome.Forgotten forgotten) {
                // A repeated commit asks for the outcome, and a normal return would claim success.
                throw forgotten.cause().toException();
            }
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Acknowledges everything delivered. That is a {@link #commit}, unless the session's option says not to wait. */
    public void acknowledge() throws JMSException {
        if (!tryAcknowledgeAsync()) {
            commit();
        }
    }

    private boolean tryAcknowledgeAsync() throws JMSException {
        lock.lock();
        try {
            List<ClientSession> working = working();
            boolean isAsync = outcome.isSettled() && !working.isEmpty();
            for (int i = 0; i < working.size(); i++) {
                isAsync &= working.get(i).transactions().mayAcknowledgeAsync();
            }
            if (isAsync) {
                checkUsable();
                hasShardFailure = false;
                working.forEach(session -> session.receiving().acknowledgeDelivered());
            }
            return isAsync;
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a commit whose caller was interrupted or timed out. If it has failed, so does the work done since. */
    private void settleLastCommit() throws JMSException {
        while (!outcome.isSettled()) {
            rollBackIfFailed(awaitOutcome());
        }
    }

    /**
     * Blocks until the last commit is settled.
     *
     * @return why it has failed, or null
     */
    private JMSException awaitOutcome() throws JMSException {
        if (outcome instanceof CommitOutcome.Pending pending) {
            JMSException failure = pending.session().transactions().awaitCommit(pending.commit());
            if (outcome == pending) {
                settle(failure);
            }
            return failure;
        } else if (outcome instanceof CommitOutcome.Undecided undecided) {
            moveTo(CommitOutcome.RUNNING);
            return decide(undecided.branch(), undecided.parts());
        } else if (outcome instanceof CommitOutcome.Unknown unknown) {
            moveTo(shards.isTransacted() ? new CommitOutcome.Forgotten(unknown.cause()) : CommitOutcome.NONE);
            return unknown.cause().toException();
        }
        shards.link().await(() -> outcome != CommitOutcome.RUNNING, SessionLink.Wait.unlimited("commit"));
        return null;
    }

    private void settle(JMSException failure) {
        boolean isForgotten = failure != null && isUnknown(failure) && shards.isTransacted();
        moveTo(isForgotten ? new CommitOutcome.Forgotten(SendFlowControlWindow.FORGOTTEN) : CommitOutcome.NONE);
    }

    private static boolean isUnknown(JMSException failure) {
        return ErrorCode.OUTCOME_UNKNOWN.label().equals(failure.getErrorCode());
    }

    /**
     * Returns the sessions that have work, once all can commit at the same time. An empty transaction needs no broker:
     * listener containers commit one after each receive that times out.
     */
    private List<ClientSession> awaitWorking() throws JMSException {
        if (shards.count() == 1) {
            shards.first().transactions().awaitRequeue();
        }
        List<ClientSession> working = working();
        try {
            while (!canCommit(working)) {
                for (ClientSession session : working) {
                    session.transactions().awaitCanCommit();
                }
                working.get(0).branches().requests().awaitEarlierCommits();
                working = working();
            }
        } catch (JMSException e) {
            if (shards.count() == 1
                    && !shards.link().isOverdue()
                    && working.stream().noneMatch(shards::isRemoved)) {
                throw e;
            }
            // The session can go on with the other shards or after the outage, but not with this transaction.
            checkUsable();
            hasShardFailure = true;
            abort(rejected(e.getMessage()));
        }
        // A close may have rolled the transaction back meanwhile, and so may the removal of a shard.
        checkUsable();
        for (int i = 0; i < working.size(); i++) {
            TransactionParticipant participant = working.get(i).transactions();
            if (participant.rollbackCause() != null) {
                abort(participant.rejected(participant.rollbackCause()));
            }
        }
        return working;
    }

    /**
     * Whether these sessions can begin a commit now. Only the first, the coordinator, must have finished its earlier
     * commits; the others may do so while it is being prepared.
     */
    private static boolean canCommit(List<ClientSession> working) {
        for (int i = 0; i < working.size(); i++) {
            if (!working.get(i).transactions().canCommit()) {
                return false;
            }
        }
        return working.isEmpty() || !working.get(0).branches().requests().hasEarlierCommits();
    }

    private void checkUsable() throws JMSException {
        shards.checkOpen();
        shards.link().checkAlive();
    }

    private List<ClientSession> working() {
        List<ClientSession> sessions = shards.opened();
        if (sessions.size() == 1) {
            return sessions.get(0).transactions().hasWork() ? sessions : List.of();
        }
        return select(TransactionParticipant::hasWork);
    }

    private List<ClientSession> select(Predicate<TransactionParticipant> isSelected) {
        return shards.opened().stream()
                .filter(session -> isSelected.test(session.transactions()))
                .toList();
    }

    private MultiShardBranch prepare(List<ClientSession> working) throws JMSException {
        random = random == null ? platform.newRandom() : random;
        byte[] globalId = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(shards.first().producerId())
                .putLong(random.nextLong())
                .array();
        BranchXid xid = BranchXid.of(XidFormat.CROSS_SHARD.id(), globalId, new byte[0]);
        SortedMap<Integer, SessionXaBranches> sessions = new TreeMap<>();
        for (ClientSession session : working) {
            session.branches().adoptLocalTransaction(xid);
            sessions.put(session.shard(), session.branches());
        }
        MultiShardBranch branch = new MultiShardBranch(xid, sessions);
        try {
            branch.prepare();
            return branch;
        } catch (XAException e) {
            moveTo(CommitOutcome.NONE);
            throw rejected(e.getMessage());
        }
    }

    /** Commits a prepared cross-shard transaction, and returns like {@link #awaitOutcome}. */
    private JMSException decide(MultiShardBranch branch, List<ClientSession> parts) throws JMSException {
        JMSException failure = null;
        try {
            branch.commit(!isEarly);
        } catch (XAException e) {
            failure = e.errorCode == XAException.XA_HEURHAZ
                    ? SendFlowControlWindow.FORGOTTEN.toException()
                    : rejected(e.getMessage());
        } catch (JMSException e) {
            moveTo(new CommitOutcome.Undecided(branch, parts));
            // A shard may have been removed while this thread waited.
            parts.stream().filter(shards::isRemoved).forEach(this::onRemoved);
            if (shards.isClosing()) {
                abandon();
            }
            throw isUnknown(e)
                    ? e
                    : JmsExceptionFactory.of(
                            ErrorCode.OUTCOME_UNKNOWN, "outcome of the commit is unknown: " + e.getMessage(), e);
        }
        settle(failure);
        return failure;
    }

    /** Gives up the commit that awaits a shard which was removed. Lock held. */
    void onRemoved(ClientSession session) {
        CommitOutcome unknown = new CommitOutcome.Unknown(new ErrorCodeAndText(
                ErrorCode.OUTCOME_UNKNOWN,
                "outcome of the commit is unknown: shard was removed: shard=" + session.shard()));
        if (outcome instanceof CommitOutcome.Pending pending && pending.session() == session) {
            moveTo(unknown);
        } else if (outcome instanceof CommitOutcome.Undecided undecided
                && undecided.parts().contains(session)) {
            moveTo(unknown);
            undecided.branch().forget(true);
        }
    }

    /** Leaves an undecided transaction to the shards, because the session is closed. */
    void abandon() {
        lock.lock();
        try {
            if (outcome instanceof CommitOutcome.Undecided undecided) {
                moveTo(CommitOutcome.NONE);
                undecided.branch().forget(true);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Called before the session closes, which rolls its transaction back. */
    void beforeClose() {
        lock.lock();
        try {
            if (shards.isTransacted()) {
                markIfUncounted(shards.opened());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Keeps a rollback from counting as a failed delivery if a shard's failure has kept the transaction from
     * committing, or would have.
     */
    private void markIfUncounted(List<ClientSession> sessions) {
        boolean needsUnreachableShard =
                select(TransactionParticipant::hasWork).stream().anyMatch(each -> shards.isUnreachable(each.shard()));
        if (hasShardFailure || needsUnreachableShard) {
            sessions.forEach(session -> session.transactions().markUncounted());
        }
        hasShardFailure = false;
    }

    /**
     * Waits for the shards that have yet to confirm a commit, so that its coordinator learns of them before the session
     * closes.
     */
    void awaitConfirmations() {
        shards.opened().forEach(session -> session.branches().awaitCommitsWhileLinked());
    }

    private JMSException rejected(String reason) {
        return shards.first().transactions().rejected(new ErrorCodeAndText(ErrorCode.TRANSACTION_ROLLED_BACK, reason));
    }

    /** Ends a transaction that cannot commit, before anything was sent for its commit. */
    private void abort(JMSException failure) throws JMSException {
        dropForgotten();
        rollBackIfFailed(failure);
    }

    private void dropForgotten() {
        if (outcome instanceof CommitOutcome.Forgotten) {
            moveTo(CommitOutcome.NONE);
        }
    }

    /** Rolls back the current work on all shards, and throws the failure, unless it is null. */
    private void rollBackIfFailed(JMSException failure) throws JMSException {
        if (failure == null) {
            return;
        }
        try {
            rollBack(select(participant -> participant.hasWork() || participant.hasRejectedCommit()));
        } catch (JMSException e) {
            // After a timeout or an interrupt the application would commit again, and the empty transaction would
            // succeed.
            failure.addSuppressed(e);
        }
        throw failure;
    }

    /** Blocks until the reachable shards have requeued the unacknowledged messages and rolled back the transaction. */
    public void recover() throws JMSException {
        lock.lock();
        try {
            checkNotEnded();
            while (!outcome.isSettled()) {
                awaitOutcome();
            }
            dropForgotten();
            checkNotEnded();
            rollBack(select(TransactionParticipant::needsRecovery));
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private void checkNotEnded() throws JMSException {
        for (ClientSession session : shards.opened()) {
            session.checkNotEnded();
        }
    }

    /** All shards begin before any is awaited: after a timeout, a commit must not find a part of the work. */
    private void rollBack(List<ClientSession> working) throws JMSException {
        List<ClientSession> sessions = withTargetsOfMove(working);
        markIfUncounted(sessions);
        List<RequestsAwaitingResponse.Request> requests = sessions.stream()
                .map(session -> session.transactions().beginRecovery())
                .toList();
        for (int i = 0; i < sessions.size(); i++) {
            sessions.get(i).transactions().awaitRecovery(requests.get(i));
        }
    }

    /** A move's target may have let this session pass its own unacknowledged messages, which now come first again. */
    private List<ClientSession> withTargetsOfMove(List<ClientSession> working) {
        List<ClientSession> targets = shards.targetsOfMove();
        int sources = targets.isEmpty() ? 0 : shards.map().moving().sources();
        if (working.stream().noneMatch(session -> ShardSets.contains(sources, session.shard()))) {
            return working;
        }
        return shards.opened().stream()
                .filter(session -> working.contains(session) || targets.contains(session))
                .toList();
    }
}
