package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.SessionTransactionControl;
import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.MultiShardBranch;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.XidFormat;
import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import javax.transaction.xa.XAException;

/**
 * Commits and rolls back the local transactions of a session; {@code acknowledge()} is a commit too. Work on one shard commits there
 * directly. Work on several becomes a {@linkplain MultiShardBranch cross-shard transaction}. Any thread; methods block, and take the
 * session lock themselves.
 */
public final class ShardedTransactions {
    private final SessionShards shards;
    private final SessionLock lock;
    private final ClientPlatform platform;
    /** Null until the first cross-shard transaction. */
    private RandomGenerator random;
    /** The cross-shard transaction whose commit has timed out; the next call continues it. */
    private MultiShardBranch undecided;
    /** Set while the application may still ask for the outcome of a commit that is forgotten. */
    private ErrorCodeAndText forgottenCommit;

    /** Set for good once a shard is removed before it has answered a commit. */
    private ErrorCodeAndText unansweredCommit;

    ShardedTransactions(SessionShards shards, ClientPlatform platform) {
        this.shards = shards;
        this.lock = shards.lock();
        this.platform = platform;
    }

    /** Lock held. */
    void beforeSend() throws JMSException {
        if (shards.isTransacted()) {
            checkLastCommit();
        }
    }

    /** Waits for a commit whose caller was interrupted or timed out. If it has failed, so does the work done since. Lock held. */
    private void checkLastCommit() throws JMSException {
        if (unansweredCommit != null) {
            throw unansweredCommit.toException();
        } else if (undecided != null) {
            decide(takeUndecided());
        }
        List<ClientSession> sessions = shards.all();
        for (int i = 0; i < sessions.size(); i++) {
            SessionTransactionControl control = sessions.get(i).transactions();
            try {
                control.checkLastCommit();
            } catch (JMSException e) {
                if (control.hasUnsettledCommit()) {
                    throw e;
                }
                forgottenCommit = control.takeForgottenCommit();
                throw rolledBack(e);
            }
        }
    }

    /** Commits like {@link SessionTransactionControl#commit}, atomically on all shards. */
    public void commit() throws JMSException {
        ClientSession only;
        lock.lock();
        try {
            shards.checkOpen();
            checkLastCommit();
            List<ClientSession> working = shards.all().size() == 1 ? shards.all() : awaitWorking();
            if (shards.map() != null) {
                // Work on a removed shard has failed the session, and the other shards know nothing of that work.
                shards.link().checkAlive();
            }
            if (forgottenCommit != null
                    && working.stream()
                            .noneMatch(session -> session.transactions().hasWork())) {
                // A repeated commit asks for the outcome, and a normal return would claim success.
                throw forgottenCommit.toException();
            }
            forgottenCommit = null;
            if (working.size() != 1) {
                commitAcross(working);
                return;
            }
            only = working.get(0);
        } finally {
            lock.unlock();
        }
        // Without the lock, the caller can read the response itself.
        commitOn(only);
    }

    private void commitOn(ClientSession session) throws JMSException {
        try {
            session.transactions().commit();
        } catch (JMSException e) {
            lock.lock();
            try {
                forgottenCommit = session.transactions().takeForgottenCommit();
            } finally {
                lock.unlock();
            }
            throw e;
        }
    }

    /** Returns the sessions that have work, once all are linked at the same time. Rolls back if they cannot commit. */
    private List<ClientSession> awaitWorking() throws JMSException {
        shards.link().checkAlive();
        List<ClientSession> working = working();
        try {
            do {
                for (ClientSession session : working) {
                    session.link().awaitUp("commit");
                    session.branches().requests().awaitEarlierCommits();
                }
                working = working();
            } while (!working.stream()
                    .allMatch(session ->
                            session.link().allows(LinkCall.EXCHANGE) || !session.link().isAlive()));
            for (ClientSession session : working) {
                session.link().checkAlive();
            }
        } catch (JMSException e) {
            shards.checkOpen();
            shards.link().checkAlive();
            throw rolledBack(rejected(e.getMessage()));
        }
        shards.checkOpen();
        for (ClientSession session : working) {
            if (session.transactions().rollbackCause() != null) {
                throw rolledBack(
                        session.transactions().rejected(session.transactions().rollbackCause()));
            }
        }
        return working;
    }

    private List<ClientSession> working() {
        return shards.all().stream()
                .filter(session -> session.transactions().hasWork())
                .toList();
    }

    private void commitAcross(List<ClientSession> working) throws JMSException {
        if (working.isEmpty()) {
            return;
        }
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
        } catch (XAException e) {
            throw rejected(e.getMessage());
        }
        decide(branch);
    }

    private void decide(MultiShardBranch branch) throws JMSException {
        try {
            branch.commit();
        } catch (XAException e) {
            if (e.errorCode != XAException.XA_HEURHAZ) {
                throw rolledBack(rejected(e.getMessage()));
            }
            ErrorCodeAndText unknown = new ErrorCodeAndText(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "outcome is unknown: the response was lost, and the broker no longer remembers it");
            forgottenCommit = shards.isTransacted() ? unknown : null;
            throw rolledBack(unknown.toException());
        } catch (JMSException e) {
            undecided = branch;
            if (shards.isClosing()) {
                abandon();
            }
            throw ErrorCode.OUTCOME_UNKNOWN.label().equals(e.getErrorCode())
                    ? e
                    : JmsExceptionFactory.of(
                            ErrorCode.OUTCOME_UNKNOWN, "outcome of the commit is unknown: " + e.getMessage(), e);
        }
    }

    /**
     * Notes that a shard was removed. Lock held.
     *
     * @return whether all work on it was settled
     */
    boolean onRemoved(ClientSession session) {
        if (session.transactions().hasUnsettledCommit()) {
            unansweredCommit = new ErrorCodeAndText(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "outcome of the commit is unknown: shard was removed: shard=" + session.shard());
        }
        return undecided == null
                && unansweredCommit == null
                && !session.transactions().hasWork();
    }

    private MultiShardBranch takeUndecided() {
        MultiShardBranch taken = undecided;
        undecided = null;
        return taken;
    }

    /** Leaves an undecided transaction to the shards, because the session is closed. */
    void abandon() {
        lock.lock();
        try {
            if (undecided != null) {
                takeUndecided().forget(true);
            }
        } finally {
            lock.unlock();
        }
    }

    private JMSException rejected(String reason) {
        return shards.first().transactions().rejected(new ErrorCodeAndText(ErrorCode.TRANSACTION_ROLLED_BACK, reason));
    }

    /** Rolls back the current work on all shards, and returns the exception that says why. */
    private JMSException rolledBack(JMSException outcome) {
        try {
            recover(working());
        } catch (JMSException e) {
            outcome.addSuppressed(e);
        }
        return outcome;
    }

    /** Blocks until the reachable shards have requeued the unacknowledged messages and rolled back the transaction. */
    public void recover() throws JMSException {
        lock.lock();
        try {
            try {
                if (undecided != null) {
                    decide(takeUndecided());
                }
            } catch (JMSException e) {
                if (undecided != null) {
                    throw e;
                }
            }
            forgottenCommit = null;
            List<ClientSession> working = new ArrayList<>();
            for (ClientSession session : shards.all()) {
                if (session.transactions().needsRecovery()) {
                    working.add(session);
                }
            }
            recover(working);
        } finally {
            lock.unlock();
        }
    }

    /** All shards begin before any is awaited: after a timeout, a commit must not find a part of the work. */
    private void recover(List<ClientSession> sessions) throws JMSException {
        List<RequestsAwaitingResponse.Request> requests = sessions.stream()
                .map(session -> session.transactions().beginRecovery())
                .toList();
        for (int i = 0; i < sessions.size(); i++) {
            sessions.get(i).transactions().awaitRecovery(requests.get(i));
        }
    }
}
