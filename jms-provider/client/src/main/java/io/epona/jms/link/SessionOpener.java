package io.epona.jms.link;

import io.epona.jms.receive.AcknowledgementBatcher;
import io.epona.jms.receive.ConsumerOpener;
import io.epona.jms.receive.DeliveryLostInOutage;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkState;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.jms.xa.UnpreparedXaWork;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Opens or reopens a session on a link: reports its unacknowledged deliveries, learns which sends the broker has, and
 * resends the rest. Guarded by the session lock.
 */
final class SessionOpener {
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final SendFlowControlWindow sends;
    private final ConsumerOpener consumers;
    private final AcknowledgementBatcher acknowledgements;
    private final RequestsAwaitingResponse requests;
    private final LocalTransactionState transaction;
    private final SessionXaBranches branches;
    private final UnpreparedXaWork unprepared;
    private boolean hasOpened;
    private boolean hasSessionResponse;

    SessionOpener(
            FrameWriter writer,
            SessionLink link,
            SendFlowControlWindow sends,
            ConsumerOpener consumers,
            AcknowledgementBatcher acknowledgements,
            RequestsAwaitingResponse requests,
            LocalTransactionState transaction,
            SessionXaBranches branches) {
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.sends = sends;
        this.consumers = consumers;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.transaction = transaction;
        this.branches = branches;
        this.unprepared = branches.work();
        consumers.onEachResponse(this::proceed);
    }

    /** Whether a broker may know the session. */
    boolean hasOpened() {
        return hasOpened;
    }

    void onLost() {
        link.moveTo(LinkState.DOWN);
        sends.onLost();
        consumers.onLost();
        unprepared.onLost();
        lock.signalArrival();
    }

    /**
     * Precedes {@link #reopen} if the broker has an earlier state than the last one. What it lacks may have taken
     * effect at the old site, and may be imported from there, so nothing that was written is repeated.
     */
    void onForcedPromotion() {
        sends.onForcedPromotion();
        consumers.onForcedPromotion();
        branches.onForcedPromotion();
    }

    /** See {@link ConsumerOpener#nonDurableTopics}. */
    List<String> nonDurableTopics() {
        return requests.isSealed() ? List.of() : consumers.nonDurableTopics();
    }

    /** Precedes {@link #reopen} if the broker has restarted during an absence of at most this length. */
    void onRestartFound(long absentMs) {
        if (sends.mayBeForgotten(absentMs)) {
            consumers.loseSharedNonDurable();
        }
    }

    /**
     * Writes the frames that open the session and its consumers.
     *
     * @param isSameIncarnation whether the broker is the same incarnation that made the session's unacknowledged
     *     deliveries
     */
    void reopen(OutgoingFrame openSession, boolean isSameIncarnation) {
        link.moveTo(LinkState.OPENING);
        hasSessionResponse = false;
        hasOpened = true;
        if (!isSameIncarnation) {
            sends.onBrokerRestarted();
        }
        writer.write(openSession);
        consumers.reopen(
                isSameIncarnation, Stream.concat(transaction.lastRejected().stream(), unprepared.undoneRanges()));
        acknowledgements.reopen();
    }

    /** Called after the broker's outcomes have been applied to the send log and the credit has been set. */
    void onSessionResponse() {
        hasSessionResponse = true;
        proceed();
    }

    private void proceed() {
        if (link.state() == LinkState.OPENING && hasSessionResponse && consumers.hasAllResponses()) {
            // A commit is resent only once it is known that the session still owns all the deliveries in it.
            List<DeliveryLostInOutage> refused = new ArrayList<>(consumers.takeLostDeliveries());
            refused.removeIf(unprepared::onRefused);
            transaction.onRefused(refused);
            transaction.onResumed();
            // A broker that has closed the session has forgotten its sequences, and would store a resend as a new
            // message.
            if (!requests.isCloseSent()) {
                sends.prepareReplay();
            }
            unprepared.prepareReplay();
            link.moveTo(LinkState.REPLAYING);
            replay();
        }
    }

    /** Continues the replay from where the credit ran out. */
    void replay() {
        if (link.state() == LinkState.REPLAYING && sends.replay() && unprepared.replay()) {
            link.moveTo(LinkState.UP);
            requests.replay();
            branches.forgetUndoneIfLinked();
        }
    }
}
