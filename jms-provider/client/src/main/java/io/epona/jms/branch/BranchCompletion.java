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
 * Prepares or ends a branch on behalf of all sessions that have a part in it: the transaction manager speaks to one of them.
 * Holds the lock of one session at a time. Methods block as those of {@link SessionBranches}.
 */
final class BranchCompletion {
    private static final Logger LOG = LoggerFactory.getLogger(BranchCompletion.class);
    /** How often a branch may be found incomplete at the broker, because sessions have only just resumed. */
    private static final int MAX_ATTEMPTS = 5;

    private final SharedBranches shared;
    private final SessionBranches speaker;
    private final BranchXid xid;
    private final List<SessionBranches> involved;

    /** @param own of the session that the transaction manager speaks to */
    BranchCompletion(SessionBranches own, SharedBranches shared, BranchXid xid) {
        this.shared = shared;
        this.xid = xid;
        this.involved = shared.of(xid);
        // The others have connections of their own.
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

    /** Whether the broker knows, or will after this answer know, nothing more of the branch to be done by a session. */
    private static boolean isOver(int code) {
        return code >= 0 && code != XAException.XA_RETRY || code == XAException.XAER_NOTA;
    }

    /** What goes wrong now does not change how the branch has ended. */
    private static void tell(SessionBranches involved, boolean isUndone) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            involved.onOver(isUndone);
        } catch (JMSException e) {
            LOG.warn(
                    "session could not go on behind a branch: session={}",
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
                // With one socket for all, the order of the frames spares an exchange. After an outage that is no help.
                parts += each.awaitParts(xid, attempt == 1 ? speaker.context() : null);
                isBehind |= attempt == 1 && each.ends().hasOpen();
            }
            // The broker may have them, unless it was started again meanwhile.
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
        // What a session asks comes behind what it says again, so that nothing begins anew behind the rollback.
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
     * The branch was there and is not any more. So it is undone, unless a commit in one phase had arrived whose answer was
     * lost. A broker that remembers this says so if it is asked for the same again, which commits nothing now.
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
