package io.epona.jms.branch;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares or completes an XA branch for all sessions that took part in it, since the transaction manager calls only
 * one of them. Holds one session's lock at a time. Methods block like those of {@link SessionBranches}.
 */
final class BranchCompletion {
    private static final Logger LOG = LoggerFactory.getLogger(BranchCompletion.class);
    /** How often the broker may find the branch incomplete, which happens while sessions are still resuming. */
    private static final int MAX_ATTEMPTS = 5;

    private final SharedBranches shared;
    private final SessionBranches speaker;
    private final BranchXid xid;
    private final List<SessionBranches> involved;

    /** @param own the session that the transaction manager called */
    BranchCompletion(SessionBranches own, SharedBranches shared, BranchXid xid) {
        this.shared = shared;
        this.xid = xid;
        this.involved = shared.of(xid);
        // The other sessions have their own connections, which may still work.
        this.speaker = own.hasFailed() && !involved.isEmpty() ? involved.get(0) : own;
    }

    /** Returns {@link XAResource#XA_OK} or {@link XAResource#XA_RDONLY}. */
    int run(BranchVerb verb) throws JMSException, XAException {
        BranchAnswer answer =
                switch (verb) {
                    case PREPARE, COMMIT_ONE_PHASE -> askWithParts(verb);
                    case ROLLBACK -> rollBack();
                    default -> speaker.requests().ask(verb, xid, 0);
                };
        boolean isPrepared = verb == BranchVerb.PREPARE && answer.code() == XAResource.XA_OK;
        boolean isCommittedBefore = answer.code() == XAException.XA_HEURCOM;
        boolean isUndone =
                !isCommittedBefore && (verb == BranchVerb.ROLLBACK || answer.code() >= XAException.XA_RBBASE);
        if (isPrepared || isOver(answer.code())) {
            boolean isCommitted = isCommittedBefore || !isPrepared && !isUndone && answer.isGood();
            for (SessionBranches each : involved) {
                each.settle(xid, isCommitted);
            }
        }
        if (!isPrepared && isOver(answer.code())) {
            shared.remove(xid);
            for (SessionBranches each : involved) {
                tell(each, isUndone);
            }
        }
        answer.check();
        return answer.code();
    }

    /** Whether the response leaves the sessions nothing more to do for the branch. */
    private static boolean isOver(int code) {
        return code >= 0 && code != XAException.XA_RETRY || code == XAException.XAER_NOTA;
    }

    /** Notifies a session. A failure here is only logged, since it does not change the branch's outcome. */
    private static void tell(SessionBranches involved, boolean isUndone) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            involved.onOver(isUndone);
        } catch (JMSException e) {
            LOG.warn(
                    "session cleanup failed after XA branch completed: session={}",
                    involved.context().number(),
                    e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private BranchAnswer askWithParts(BranchVerb verb) throws JMSException {
        for (int attempt = 1; ; attempt++) {
            int parts = 0;
            boolean isBehind = false;
            for (SessionBranches each : involved) {
                // On a shared socket, frame order saves a round trip. That does not hold after an outage.
                parts += each.awaitParts(xid, attempt == 1 ? speaker.context() : null);
                isBehind |= attempt == 1 && each.ends().hasOpen();
            }
            // The broker may still have the parts of failed sessions, unless it was restarted.
            int lostParts = shared.lostParts(xid);
            BranchAnswer answer = speaker.requests().ask(verb, xid, parts + lostParts);
            boolean isIncomplete = answer.code() == XAException.XA_RETRY
                    || parts > 0 && answer.code() == XAException.XAER_NOTA
                    || isBehind && answer.code() == XAException.XAER_PROTO;
            if (!isIncomplete) {
                return answer;
            } else if (attempt == MAX_ATTEMPTS) {
                speaker.requests().ask(BranchVerb.ROLLBACK, xid, 0);
                int code = lostParts > 0 ? XAException.XA_RBCOMMFAIL : XAException.XA_RBROLLBACK;
                return BranchAnswer.rolledBack(code, "branch could not be completed: " + answer.text());
            }
        }
    }

    private BranchAnswer rollBack() throws JMSException, XAException {
        for (SessionBranches each : involved) {
            if (each.ends().hasOpen()) {
                each.awaitParts(xid, null);
            }
        }
        // A replaying session sends the rollback itself, after its replay, so the replay cannot restart the branch.
        List<SessionBranches> speakers = new ArrayList<>();
        for (SessionBranches each : involved) {
            if (each.dropForRollback(xid)) {
                speakers.add(each);
            }
        }
        BranchAnswer answer = null;
        for (SessionBranches each : speakers.isEmpty() ? List.of(speaker) : speakers) {
            answer = each.requests().ask(BranchVerb.ROLLBACK, xid, 0);
        }
        return answer.code() == XAException.XAER_NOTA && !involved.isEmpty() ? askWhatBecameOfIt() : answer;
    }

    /**
     * The broker no longer knows the branch. So it was rolled back, unless a one-phase commit succeeded and its
     * response was lost. A broker that remembers that commit confirms it when the commit is repeated, which cannot
     * commit anything now.
     */
    private BranchAnswer askWhatBecameOfIt() throws JMSException {
        boolean isCommitted = speaker.requests().ask(BranchVerb.COMMIT, xid, 0).code() == XAResource.XA_OK;
        boolean isCommittedInVain =
                isCommitted && speaker.requests().ask(BranchVerb.PREPARE, xid, 0).code() == XAResource.XA_RDONLY;
        return isCommitted && !isCommittedInVain
                ? new BranchAnswer(XAException.XA_HEURCOM, "branch was committed: xid=" + xid)
                : new BranchAnswer(XAResource.XA_OK, "");
    }
}
