package io.epona.jms.xa;

import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Prepares or completes an XA branch for all sessions that took part in it, since the transaction manager calls only
 * one of them. Holds one session's lock at a time. Methods block like those of {@link SessionXaBranches}.
 */
final class ClientXaBranchCompleter {
    private static final AsyncLogger LOG = AsyncLogger.of(ClientXaBranchCompleter.class);
    /** How often the broker may find the branch incomplete, which happens while sessions are still resuming. */
    private static final int MAX_ATTEMPTS = 5;

    private final XaParticipantRegistry xaParticipantRegistry;
    private final SessionXaBranches branches;
    private final BranchXid xid;
    private final int shards;
    private final List<SessionXaBranches> participants;
    /** The request that {@link #beginPrepare} has sent, until {@link #run} takes it. */
    private Attempt begun;

    /**
     * A prepare or one-phase commit that has been sent.
     *
     * @param isBehind whether an end was unanswered, which the request may have overtaken
     */
    private record Attempt(RequestsAwaitingResponse.Request request, int parts, int lostParts, boolean isBehind) {}

    /**
     * @param own the session that the transaction manager called
     * @param shards the set of shards of a cross-shard transaction, otherwise 0
     */
    ClientXaBranchCompleter(
            SessionXaBranches own, XaParticipantRegistry xaParticipantRegistry, BranchXid xid, int shards) {
        this.shards = shards;
        this.xaParticipantRegistry = xaParticipantRegistry;
        this.xid = xid;
        this.participants = xaParticipantRegistry.beginCompletion(xid);
        // The other sessions have their own connections, which may still work.
        this.branches = own.hasFailed() && !participants.isEmpty() ? participants.get(0) : own;
    }

    /** Blocks until the broker has confirmed the ends of all parts. */
    void awaitParts() throws JMSException {
        for (SessionXaBranches each : participants) {
            each.awaitParts(xid, null);
        }
    }

    /** Sends the prepare without waiting for its response. {@link #run} or {@link #cancel} must follow. */
    void beginPrepare() throws JMSException, XAException {
        begun = sendFirst(BranchVerb.PREPARE);
    }

    /** Gives up a prepare that was begun and has not been run. It may still succeed. */
    void cancel() {
        if (begun != null) {
            branches.requests().cancel(begun.request());
            begun = null;
        }
    }

    /** Returns {@link XAResource#XA_OK} or {@link XAResource#XA_RDONLY}. */
    int run(BranchVerb verb) throws JMSException, XAException {
        XaResponse response = switch (verb) {
            case PREPARE, COMMIT_ONE_PHASE -> requestWithParts(verb);
            case ROLLBACK -> rollBack();
            case COMMIT -> commit();
            default -> branches.requests().request(verb, xid, 0, shards);
        };
        boolean isPrepared = verb == BranchVerb.PREPARE && response.code() == XAResource.XA_OK;
        boolean isCommittedBefore = response.code() == XAException.XA_HEURCOM;
        boolean mayBeRolledBack = response.code() >= XAException.XA_RBBASE || response.code() == XAException.XA_HEURHAZ;
        boolean isUndone = !isCommittedBefore && (verb == BranchVerb.ROLLBACK || mayBeRolledBack);
        if (isPrepared || isOver(response.code())) {
            boolean isCommitted = isCommittedBefore || !isPrepared && !isUndone && response.isSuccess();
            for (SessionXaBranches each : participants) {
                each.settle(xid, isCommitted);
            }
        }
        if (isPrepared) {
            xaParticipantRegistry.onPrepared(xid);
        } else if (isOver(response.code())) {
            release(isUndone);
        }
        response.check();
        return response.code();
    }

    /**
     * XAER_NOTA would pass for an earlier commit, with a transaction manager and among the results of several shards.
     */
    private XaResponse commit() throws JMSException {
        XaResponse response = branches.requests().request(BranchVerb.COMMIT, xid, 0, shards);
        return response.isUnknownBranch() && xaParticipantRegistry.predatesForcedPromotion(xid)
                ? XaResponse.ofLostSite(xid)
                : response;
    }

    private void release(boolean isUndone) {
        xaParticipantRegistry.remove(xid);
        for (SessionXaBranches each : participants) {
            notifyCompleted(each, isUndone);
        }
    }

    /**
     * Releases the sessions from a branch without sending a request, because the broker learns its outcome in another
     * way.
     */
    void forget(boolean isCommitted) {
        participants.forEach(each -> each.settle(xid, isCommitted));
        release(!isCommitted);
    }

    /** Rolls back a branch that has ended, without waiting for an unreachable shard. */
    void rollBackInBackground() {
        // Each session sends it, so that it follows whatever that session is still replaying.
        (participants.isEmpty() ? List.of(branches) : participants)
                .forEach(each -> each.rollBackInBackground(xid, shards));
        release(true);
    }

    /** Whether the response leaves the sessions nothing more to do for the branch. */
    static boolean isOver(int code) {
        return code >= 0 && code != XAException.XA_RETRY || code == XAException.XAER_NOTA;
    }

    /** Notifies a session. A failure here is only logged, since it does not change the branch's outcome. */
    private static void notifyCompleted(SessionXaBranches participants, boolean isUndone) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            participants.onCompleted(isUndone);
        } catch (JMSException e) {
            LOG.warn("session cleanup failed after XA branch completed: session={}", participants.sessionNumber(), e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private XaResponse requestWithParts(BranchVerb verb) throws JMSException, XAException {
        Attempt attempt = begun == null ? sendFirst(verb) : begun;
        begun = null;
        for (int count = 1; ; count++) {
            XaResponse response = branches.requests().await(attempt.request(), verb, xid);
            boolean isIncomplete = response.code() == XAException.XA_RETRY
                    || attempt.parts() + attempt.lostParts() > 0 && response.isUnknownBranch()
                    || attempt.isBehind() && response.code() == XAException.XAER_PROTO;
            if (!isIncomplete) {
                return response;
            } else if (count == MAX_ATTEMPTS) {
                return abort(response, attempt.lostParts() > 0 ? XAException.XA_RBCOMMFAIL : XAException.XA_RBROLLBACK);
            }
            attempt = send(verb, false);
        }
    }

    private Attempt sendFirst(BranchVerb verb) throws JMSException, XAException {
        if (xaParticipantRegistry.firstPart(xid).isPresent()) {
            // The broker may not know yet that a session has joined.
            for (SessionXaBranches each : participants) {
                each.checkNotAssociated(xid);
            }
        }
        xaParticipantRegistry.onRequested(xid, verb);
        return send(verb, true);
    }

    private Attempt send(BranchVerb verb, boolean isFirst) throws JMSException {
        int parts = 0;
        boolean isBehind = false;
        for (SessionXaBranches each : participants) {
            // The first attempt waits only for the ends that its request could overtake without the broker
            // noticing. A retry waits for all of them.
            parts += each.awaitParts(xid, isFirst ? branches.writer() : null);
            isBehind |= isFirst && each.ends().hasOpen();
        }
        participants.forEach(each -> each.onCompletionRequested(xid));
        // The broker may still have the parts of failed sessions, unless it was restarted.
        int lostParts = xaParticipantRegistry.lostParts(xid);
        return new Attempt(branches.requests().begin(verb, xid, parts + lostParts, shards), parts, lostParts, isBehind);
    }

    /**
     * Gives up a branch that the broker does not have, or not whole. If it is gone, only a one-phase commit can have
     * committed it: no transaction manager decides to commit while its prepare is unanswered.
     */
    private XaResponse abort(XaResponse last, int rollbackCode) throws JMSException {
        if (!branches.requests().request(BranchVerb.ROLLBACK, xid, 0, shards).isUnknownBranch()) {
            return XaResponse.rolledBack(rollbackCode, "branch could not be completed: " + last.text());
        }
        return xaParticipantRegistry.wasRequested(xid, BranchVerb.COMMIT_ONE_PHASE)
                ? XaResponse.hazard(xid)
                : XaResponse.rolledBack(rollbackCode, "branch could not be prepared, and is gone: xid=" + xid);
    }

    private XaResponse rollBack() throws JMSException, XAException {
        // An early start may still be on its way too, and would create the branch after its rollback.
        for (SessionXaBranches each : participants) {
            if (each.ends().hasOpen()) {
                each.awaitParts(xid, null);
            }
        }
        try {
            return dropAndRollBack();
        } finally {
            participants.forEach(each -> each.afterRollback(xid));
        }
    }

    private XaResponse dropAndRollBack() throws JMSException, XAException {
        // A replaying session sends the rollback itself, after its replay, so the replay cannot restart the branch.
        List<SessionXaBranches> speakers = new ArrayList<>();
        for (SessionXaBranches each : participants) {
            if (each.dropForRollback(xid)) {
                speakers.add(each);
            }
        }
        XaResponse response = null;
        for (SessionXaBranches each : speakers.isEmpty() ? List.of(branches) : speakers) {
            response = each.requests().request(BranchVerb.ROLLBACK, xid, 0, shards);
        }
        return response.code() == XAException.XAER_NOTA && !participants.isEmpty() ? queryOutcome(response) : response;
    }

    /**
     * The broker has no branch to roll back. If it remembers a commit, it confirms that when the commit is repeated,
     * which cannot commit anything now. Otherwise the branch is rolled back only if nothing was requested that could
     * have led to a commit.
     *
     * @param notFound the response to the rollback
     */
    private XaResponse queryOutcome(XaResponse notFound) throws JMSException {
        if (branches.requests().request(BranchVerb.COMMIT, xid, 0, shards).code() == XAResource.XA_OK) {
            // The prepare of an empty branch counts as a commit too. The broker may forget between the two requests.
            XaResponse prepared = branches.requests().request(BranchVerb.PREPARE, xid, 0, shards);
            if (prepared.code() == XAResource.XA_RDONLY) {
                return XaResponse.OK;
            } else if (!prepared.isUnknownBranch()) {
                return new XaResponse(XAException.XA_HEURCOM, "branch was committed: xid=" + xid);
            }
        }
        if (xaParticipantRegistry.wasRequested(xid, BranchVerb.COMMIT_ONE_PHASE)) {
            return XaResponse.hazard(xid);
        }
        return xaParticipantRegistry.wasRequested(xid, BranchVerb.PREPARE) ? notFound : XaResponse.OK;
    }
}
