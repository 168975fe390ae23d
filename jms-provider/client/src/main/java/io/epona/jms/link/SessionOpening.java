package io.epona.jms.link;

import io.epona.jms.branch.BranchWorkLog;
import io.epona.jms.receive.Acknowledgements;
import io.epona.jms.receive.ConsumerOpening;
import io.epona.jms.receive.RefusedDelivery;
import io.epona.jms.send.Sends;
import io.epona.jms.send.Transaction;
import io.epona.jms.session.Frame;
import io.epona.jms.session.LinkPhase.Phase;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionRequests;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens a session on a link, first or again: states what it holds, learns what the broker knows, and sends what is missing.
 * Guarded by the session's lock.
 */
final class SessionOpening {
    private final SessionContext context;
    private final Sends sends;
    private final ConsumerOpening consumers;
    private final Acknowledgements acknowledgements;
    private final SessionRequests requests;
    private final Transaction transaction;
    private final BranchWorkLog branches;
    private boolean isSessionAnswered;

    SessionOpening(
            SessionContext context,
            Sends sends,
            ConsumerOpening consumers,
            Acknowledgements acknowledgements,
            SessionRequests requests,
            Transaction transaction,
            BranchWorkLog branches) {
        this.context = context;
        this.sends = sends;
        this.consumers = consumers;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.transaction = transaction;
        this.branches = branches;
        consumers.onEachAnswer(this::proceed);
    }

    /** The link is gone. */
    void onLost() {
        context.phase().moveTo(Phase.UNLINKED);
        sends.onLost();
        consumers.onLost();
        branches.onLost();
        context.monitor().setReachable(false);
    }

    /**
     * Writes the first frames.
     *
     * @param isSameRun whether the broker is still the one that delivered what the session holds
     */
    void reopen(Frame openSession, boolean isSameRun) {
        context.phase().moveTo(Phase.OPENING);
        isSessionAnswered = false;
        context.monitor().setReachable(true);
        context.writer().write(openSession);
        consumers.reopen(isSameRun);
        acknowledgements.reopen();
    }

    /** The outcomes that the broker knows have been applied to the log, and the credit has been set. */
    void onSessionAnswered() {
        isSessionAnswered = true;
        proceed();
    }

    private void proceed() {
        if (context.phase().is(Phase.OPENING) && isSessionAnswered && consumers.isAnswered()) {
            // Nothing is committed again before it is known whether all that it consumed is still ours.
            List<RefusedDelivery> refused = new ArrayList<>(consumers.takeRefused());
            refused.removeIf(branches::onRefused);
            transaction.onRefused(refused);
            transaction.onResumed();
            // A broker that has closed the session has forgotten its sequences, and would store a resend as a new message.
            if (!requests.isCloseSent()) {
                sends.prepareReplay();
            }
            branches.prepareReplay();
            context.phase().moveTo(Phase.REPLAYING);
            replay();
        }
    }

    /** Goes on where the credit had run out. */
    void replay() {
        if (context.phase().is(Phase.REPLAYING) && sends.replay() && branches.replay()) {
            context.phase().moveTo(Phase.LINKED);
            requests.replay();
            context.monitor().signalAnswer();
            context.monitor().signalArrival();
        }
    }
}
