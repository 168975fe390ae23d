package io.epona.jms.link;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.receive.SessionTransport;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkAction;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.jms.xa.UnpreparedXaWork;
import io.epona.protocol.EponaUri;
import io.epona.protocol.Protocol;
import io.epona.protocol.UriOption;
import jakarta.jms.JMSException;

/**
 * The send path of a session: waits for credit, then sends the message in an XA branch, in the local transaction, or on
 * its own. Any thread; blocking methods take the session lock and wait through a reconnect.
 */
public final class SessionSender {
    private final EponaUri uri;
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionXaBranches.Owner session;
    private final SessionTransport transport;
    private final SendFlowControlWindow sends;

    private final TransactionParticipant transactions;
    private final UnpreparedXaWork branchWork;
    private final boolean isTransacted;
    private final boolean isCompressing;
    private final int timeoutMs;

    SessionSender(
            EponaUri uri,
            FrameWriter writer,
            SessionLink link,
            SessionXaBranches.Owner session,
            SessionTransport transport,
            SendFlowControlWindow sends,
            SessionXaBranches branches,
            TransactionParticipant transactions) {
        this.uri = uri;
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.session = session;
        this.transport = transport;
        this.sends = sends;

        this.transactions = transactions;
        this.branchWork = branches.work();
        this.isTransacted = transactions.isTransacted();
        this.isCompressing = uri.isCompressing();
        this.timeoutMs = uri.option(UriOption.SEND_TIMEOUT_MS);
    }

    /** See {@link UriOption#COMPLETION_BACKLOG_BYTES}. */
    public int completionBacklogLimit() {
        return uri.option(UriOption.COMPLETION_BACKLOG_BYTES);
    }

    /** How long a send may block under backpressure; 0 for no limit. */
    public int timeoutMs() {
        return timeoutMs;
    }

    /** Whether the URI asks for compression and the broker accepts it. */
    public boolean isCompressing() {
        return isCompressing && writer.acceptsCompression();
    }

    /** See {@link FrameWriter#messageLimit}. */
    public int messageLimit() {
        return writer.messageLimit();
    }

    /** See {@link FrameWriter#isWithinLimit}. */
    public boolean isWithinLimit(EncodedMessageSlice message) {
        return writer.isWithinLimit(message, message.plainLength());
    }

    /**
     * Blocks while there is no credit and, unless a completion listener receives the outcome, while disconnected. Lock
     * held.
     *
     * @param isAwaited whether the caller waits for the outcome after the send, if there is one
     */
    public void awaitRoom(EncodedMessageSlice message, boolean isAwaited, EponaDestination destination)
            throws JMSException {
        assert lock.isHeld();
        session.checkNotEnded();
        do {
            if (!sends.hasRoom()) {
                sends.awaitRoom(destination.name(), () -> !isAwaited && canKeep(message));
            }
        } while (isTransacted && transactions.awaitPendingRecovery());
    }

    /**
     * A resume sends a pending rollback after the buffered messages, which it would discard. A session that is being
     * opened on an established link buffers nothing either: the connection may meanwhile confirm a newer map than the
     * message was routed by.
     */
    private boolean canKeep(EncodedMessageSlice message) {
        return !transport.isConnected()
                && !(isTransacted && transactions.isRecovering())
                && branchWork.canKeep(message, isTransacted);
    }

    /**
     * Sends an encoded message. Lock held since {@link #awaitRoom} has returned.
     *
     * @return the sequence to wait for with {@link #awaitSent}, 0 if there is nothing to wait for
     */
    public long send(EncodedMessageSlice message, boolean isPersistent, boolean isAwaited, EponaDestination destination)
            throws JMSException {
        assert lock.isHeld();
        // Check again after the wait: the broker drops a connection that sends on a closed session.
        session.checkNotEnded();

        if (branchWork.isActive()) {
            branchWork.send(message);
            return 0;
        } else if (isTransacted) {
            // A rollback-only transaction need not send anything; its commit reports the failure.
            if (!transactions.isRollbackOnly()) {
                sends.sendTransacted(message);
            }
            return 0;
        } else if (isPersistent
                || !link.allows(LinkCall.SEND)
                // A cluster rejects such a message until all its nodes are upgraded.
                || message.length() > Protocol.MAX_MESSAGE_LENGTH
                || sends.needsConfirmation(destination, transport.checksSends())) {
            return sends.sendConfirmed(message, isAwaited);
        }
        sends.sendUnconfirmed(message);
        return 0;
    }

    /** See {@link SendFlowControlWindow#requireConfirmations}. Lock held. */
    public void requireConfirmations() {
        sends.requireConfirmations();
    }

    /** Blocks until the broker has confirmed the send with this sequence; throws if it was rejected. */
    public void awaitSent(long sequence, String destination) throws JMSException {
        lock.lock();
        try {
            ErrorCodeAndText refusal = sends.awaitOutcome(sequence, "send destination=" + destination);
            if (refusal != null) {
                throw refusal.toException();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether the outcome of this sequence is known, or is given up because no response is to be expected. Lock held.
     */
    public boolean isSettled(long sequence) {
        assert lock.isHeld();
        return sends.log().isSettled(sequence) || link.action(LinkCall.EXCHANGE) == LinkAction.FAIL;
    }

    /** Returns and forgets the reason why this sequence was rejected; null if it was not. Lock held. */
    public JMSException takeRejection(long sequence) {
        assert lock.isHeld();
        if (sequence != 0 && !sends.log().isSettled(sequence)) {
            return link.failure(link.outcomeWait("outcome of the send is unknown"));
        }
        ErrorCodeAndText rejection = sends.log().takeRejection(sequence);
        return rejection == null ? null : rejection.toException();
    }
}
