package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.flow.ProducerCredit;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.session.outbound.ResponsesAwaitingDurability;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.producer.ProducerOutcomes;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.GatewayClient;
import java.util.function.Consumer;

/**
 * Reports the outcome of one session's sends, commits and acknowledgements to its client, and records it against the
 * producer's sequence so that a resend gets the same outcome. Confirmations are cumulative: one frame covers all that
 * became durable together. Event loop only.
 *
 * <p>A confirmation therefore claims success for every earlier sequence whose rejection the client has not received.
 * Two rules make that true: it never overtakes an earlier response of the session, and on each socket it follows the
 * {@code SessionOpened} that lists the rejections which the previous socket may have lost.
 */
final class SessionConfirmationSender implements ResponsesAwaitingDurability.Listener {
    private final CurrentConnectionSocket socket;
    private final AllConnectionsTotals totals;
    private final int number;
    private final long producerId;
    private final ProducerCredit credit;
    private final JournalEffectWriter effects;
    private final DuplicateSendDetector duplicateDetector;
    private final ResponsesAwaitingDurability awaitingDurability;
    private final BrokerFrameEncoder frames;

    private long confirmedSequence;
    /** The confirmations of sends, and the other responses, that wait for durability. */
    private int pendingCount;
    /** The generation of the last socket on which the session's open was confirmed. */
    private int openGeneration = -1;

    private boolean hasRejected;
    private long acknowledgedSequence;
    private boolean isConfirmDue;
    private boolean isAcknowledgeDue;

    SessionConfirmationSender(
            CurrentConnectionSocket socket,
            AllConnectionsTotals totals,
            int number,
            long producerId,
            ProducerCredit credit,
            JournalEffectWriter effects,
            DuplicateSendDetector duplicateDetector,
            ResponsesAwaitingDurability awaitingDurability,
            BrokerFrameEncoder frames) {
        this.socket = socket;
        this.totals = totals;
        this.number = number;
        this.producerId = producerId;
        this.credit = credit;
        this.effects = effects;
        this.duplicateDetector = duplicateDetector;
        this.awaitingDurability = awaitingDurability;
        this.frames = frames;
    }

    int sessionNumber() {
        return number;
    }

    /** Returns the id under which the session's sequences are recorded. */
    long producerId() {
        return producerId;
    }

    /** Keeps the producer's sequences while the session is open. */
    void adoptProducer() {
        duplicateDetector.adopt(producerId);
    }

    /** Starts the period for which the sequences are retained. */
    void abandonProducer() {
        duplicateDetector.abandon(producerId);
    }

    /**
     * Needs no fsync: if a crash loses the records, the producer is forgotten after its retention time.
     *
     * @param forgetBranches forgets the producer's XA requests
     */
    void forgetProducer(Runnable forgetBranches) {
        effects.dispensable().run(() -> {
            forgetBranches.run();
            if (duplicateDetector.forget(producerId)) {
                effects.producerForgotten(producerId);
            }
        });
    }

    /** Reports the outcomes of all sequences so far, once they are durable. A new session has none to wait for. */
    void confirmOpen(long request, long creditBytes, boolean isResuming, int permits) {
        ProducerOutcomes outcomes = duplicateDetector.outcomes(producerId);
        Consumer<ClientSocket> response = clientSocket -> {
            frames.sessionOpened(clientSocket, request, number, creditBytes, outcomes, permits);
            openGeneration = socket.generation();
            credit.onOpenConfirmed();
        };
        if (isResuming || outcomes.lastSequence() != 0 || pendingCount > 0) {
            afterDurable(response);
        } else {
            socket.write(response);
        }
    }

    void confirmClose(long request) {
        afterDurable(clientSocket -> frames.done(clientSocket, request));
    }

    /** Whether the open has been confirmed to the client on its current socket. */
    boolean isOpenConfirmed() {
        return openGeneration == socket.generation();
    }

    /** Whether the sequence already has an outcome, which means that the client has resent it. */
    boolean isDuplicate(long sequence) {
        return sequence <= duplicateDetector.lastSequence(producerId);
    }

    /** Whether a gateway serves the client. */
    boolean isForGateway() {
        return socket.isGateway();
    }

    /** Whether the session accepts no more sends: see {@link GatewayClient#STOPS_AT_FIRST_ERROR}. */
    boolean isStopped() {
        return hasRejected && isForGateway() && (number & GatewayClient.STOPS_AT_FIRST_ERROR) != 0;
    }

    /** Journals the rejections that were deferred. Must precede the producer's next effect. */
    void recordDeferredRejections() {
        duplicateDetector.recordPendingRejections(producerId, effects);
    }

    /** Confirms the acknowledgements up to a sequence once the journal is durable up to the position. */
    void confirmAcknowledgement(long position, long sequence) {
        awaitingDurability.addAcknowledge(position, this, sequence);
    }

    /**
     * @param position the confirmation is sent once the journal is durable beyond it; 0 if there is nothing to wait for
     */
    void confirm(long position, long sequence, int creditBytes) {
        confirm(position, sequence, creditBytes, 1);
    }

    /** Like {@link #confirm(long, long, int)}, for this many sends up to the sequence. */
    void confirm(long position, long sequence, int creditBytes, int count) {
        pendingCount++;
        awaitingDurability.addSends(position, this, sequence, creditBytes, count, socket.lastReadNs());
    }

    /** Confirms a commit without waiting for the journal, though behind the session's earlier responses. */
    void confirmBeforeDurable(long sequence) {
        confirm(0, sequence, 0);
        awaitingDurability.onEarlyResponse();
    }

    @Override
    public boolean isNextToConfirm() {
        return pendingCount == 1;
    }

    /**
     * Rejects a sequence immediately, without a journal record: a full journal has no room for many of them. The record
     * is written before the producer's next effect.
     */
    void rejectUnjournaled(long sequence, ErrorCode code, String text) {
        hasRejected = true;
        duplicateDetector.rejectUnrecorded(producerId, sequence, code);
        socket.write(clientSocket -> frames.sendRejected(clientSocket, number, sequence, code, text));
    }

    /**
     * Marks a sequence as processed.
     *
     * @param before the journal position before the sequence's effects, if it had any
     */
    void advance(long sequence, long before) {
        if (effects.lastPosition() == before) {
            duplicateDetector.advance(producerId, sequence);
        } else {
            duplicateDetector.advance(producerId, sequence, effects.lastPosition());
        }
    }

    void repeatOutcome(long sequence, int creditBytes) {
        ErrorCode rejection = duplicateDetector.rejection(producerId, sequence);
        if (rejection == null) {
            confirm(effects.confirmablePosition(), sequence, creditBytes);
        } else {
            String text = rejection == ErrorCode.OUTCOME_UNKNOWN
                    ? "duplicate of a request whose outcome is forgotten"
                    : "duplicate of a rejected request";
            afterDurable(clientSocket -> frames.sendRejected(clientSocket, number, sequence, rejection, text));
            credit.replenish(creditBytes);
        }
    }

    /** Journals the rejection of a sequence, and reports it once it is durable. */
    void reject(long sequence, ErrorCode code, String text) {
        hasRejected = true;
        recordDeferredRejections();
        effects.sequenceRejected(producerId, sequence, code);
        duplicateDetector.reject(producerId, sequence, code, effects.lastPosition());
        afterDurable(clientSocket -> frames.sendRejected(clientSocket, number, sequence, code, text));
    }

    /**
     * Responds once everything appended so far is durable. A client that has resumed meanwhile gets no response: it
     * learns the outcome from the open, or resends the request.
     */
    void afterDurable(Consumer<ClientSocket> response) {
        int generation = socket.generation();
        pendingCount++;
        awaitingDurability.addTask(effects.lastPosition(), () -> {
            pendingCount--;
            if (socket.generation() == generation) {
                socket.write(response);
            }
        });
    }

    @Override
    public boolean hasNothingToFlush() {
        return !isConfirmDue && !isAcknowledgeDue;
    }

    @Override
    public void noteConfirmed(long sequence, int creditBytes) {
        pendingCount--;
        // Otherwise the send came on an earlier socket: the open reports its outcome, and grants new credit.
        if (isOpenConfirmed()) {
            confirmedSequence = sequence;
            isConfirmDue = true;
            credit.replenish(creditBytes);
        }
    }

    @Override
    public void noteAcknowledged(long sequence) {
        acknowledgedSequence = sequence;
        isAcknowledgeDue = true;
    }

    @Override
    public void flush() {
        ClientSocket clientSocket = socket.clientSocket();
        if (clientSocket != null && isOpenConfirmed()) {
            if (isConfirmDue) {
                frames.sendConfirmed(clientSocket, number, confirmedSequence);
            }
            if (isAcknowledgeDue) {
                frames.acknowledgeConfirmed(clientSocket, number, acknowledgedSequence);
            }
        }
        isConfirmDue = false;
        isAcknowledgeDue = false;
    }

    /** Makes the client wait for the outcome of its next send. On the wire this is a rejection of sequence 0. */
    void requireConfirmations() {
        socket.write(clientSocket -> frames.sendRejected(clientSocket, number, 0, ErrorCode.RESOURCES_EXHAUSTED, ""));
    }

    /** Like {@link #requireConfirmations}, and reports why a send which awaited no outcome was dropped. */
    void reportDropped(ErrorCode code, String text) {
        assert !text.isEmpty() : "only its text distinguishes a drop from a warning";
        socket.write(clientSocket -> frames.sendRejected(clientSocket, number, 0, code, text));
    }

    /** Rejects a send or commit that has waited too long for a full or paused destination. */
    void rejectTimedOut(long sequence, int creditBytes, DestinationSendGate gate, long waitedMs) {
        rejectUnjournaled(sequence, ErrorCode.SEND_TIMED_OUT, describe(gate) + " waitedMs=" + waitedMs);
        credit.replenish(creditBytes);
    }

    /** Returns the error text for a destination that accepts no messages, naming its slowest consumer. */
    String describe(DestinationSendGate gate) {
        return gate.describe() + totals.slowestAt(gate.fullQueue());
    }
}
