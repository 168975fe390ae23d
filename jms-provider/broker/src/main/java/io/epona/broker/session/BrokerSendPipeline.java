package io.epona.broker.session;

import io.epona.broker.delivery.DeliveryStatistics;
import io.epona.broker.delivery.SentMessageRouter;
import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.flow.BlockedSendQueue;
import io.epona.broker.flow.ConsumerBackpressure;
import io.epona.broker.flow.FlowControl;
import io.epona.broker.flow.ProducerCredit;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.flow.SendCapacityCheck;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.store.EffectsSchemaVersions;
import io.epona.broker.store.InMemoryMessageStore;
import io.epona.broker.store.JournalEffectWriter;
import io.epona.broker.store.JournalEffectWriter.ProducerSequence;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.broker.store.WriteDurabilityScope;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import java.util.List;

/**
 * Processes the messages that one session sends: authorize, admit, append, confirm. Event loop only.
 *
 * <p>Sends are processed in arrival order. If a destination is full or paused, that send and all later sends and
 * commits of the session wait in {@link BlockedSendQueue}.
 */
public final class BrokerSendPipeline {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BrokerSendPipeline.class);

    private final SendingConnectionIdentity sender;
    private final ConnectionAuthorizer permissions;
    private final TransactionSendBuffer transaction;
    private final ProducerCredit credit;
    private final BlockedSendQueue blocked;
    private final SendCapacityCheck admission;
    private final SessionConfirmationSender confirmer;
    private final SentMessageRouter publisher;
    private final JournalEffectWriter effects;
    private final InMemoryMessageStore memory;
    private final ProducerThrottle throttle;
    private final ConsumerBackpressure backpressure;
    private final DeliveryStatistics traffic;

    /** The destination of the previous send, already authorized; null if there is none. */
    private SendDestination lastTarget;

    BrokerSendPipeline(
            SendingConnectionIdentity sender,
            ConnectionAuthorizer permissions,
            TransactionSendBuffer transaction,
            ProducerCredit credit,
            BlockedSendQueue blocked,
            SendCapacityCheck admission,
            SessionConfirmationSender confirmer,
            SentMessageRouter publisher,
            JournalEffectWriter effects,
            InMemoryMessageStore memory,
            FlowControl flow,
            DeliveryStatistics traffic) {
        this.sender = sender;
        this.permissions = permissions;
        this.transaction = transaction;
        this.credit = credit;
        this.blocked = blocked;
        this.admission = admission;
        this.confirmer = confirmer;
        this.publisher = publisher;
        this.effects = effects;
        this.memory = memory;
        this.traffic = traffic;
        this.throttle = flow.throttle();
        this.backpressure = flow.backpressure();
    }

    /**
     * Processes a message now, or queues it behind a blocked one.
     *
     * @param sequence the producer's sequence; 0 if the client expects no confirmation
     */
    public void send(long sequence, boolean isTransacted, StoredMessage message) {
        if (!message.isIntact()) {
            rejectCorrupt(sequence, isTransacted, message);
            return;
        }
        if (!hasValidCompression(message)) {
            throw new ProtocolViolationException(
                    ErrorCode.MALFORMED_FRAME,
                    "compressed message declares an invalid length, or compression is not accepted yet: length="
                            + message.length() + " limit=" + Protocol.MAX_MESSAGE_LENGTH + " effectsVersion="
                            + effects.format().active());
        }
        credit.use(message.length());
        if (!blocked.isEmpty() && !admission.tryChargeBlockedSend()) {
            blocked.rejectAllBlocked();
        }
        DestinationSendGate obstacle = blocked.isEmpty() ? trySend(sequence, isTransacted, message) : null;
        if (obstacle != null || !blocked.isEmpty()) {
            publisher.requireWellFormed(message);
            blocked.add(BlockedSend.of(this, memory, sequence, isTransacted, message), obstacle);
        }
    }

    /**
     * Processes messages with consecutive sequences. The outcome is that of sending them one by one.
     *
     * @param sequence that of the first message; 0 if the client expects no confirmations
     */
    public void sendBatch(long sequence, boolean isTransacted, List<StoredMessage> messages) {
        // A message for another destination than the last one is sent singly, which authorizes the destination.
        StoredMessage first = messages.get(0);
        int start = lastTarget != null && first.isIntact() && publisher.isFor(lastTarget, first) ? 0 : 1;
        if (start == 1) {
            send(sequence, isTransacted, first);
        }
        List<StoredMessage> rest = start == 0 ? messages : messages.subList(1, messages.size());
        if (!trySendTogether(sequence == 0 ? 0 : sequence + start, isTransacted, rest)) {
            for (int i = start; i < messages.size(); i++) {
                send(sequence == 0 ? 0 : sequence + i, isTransacted, messages.get(i));
            }
        }
    }

    /**
     * Admits, appends and confirms messages as a unit, if none of them needs an outcome of its own.
     *
     * @return false if nothing was done
     */
    private boolean trySendTogether(long sequence, boolean isTransacted, List<StoredMessage> messages) {
        SendDestination target = lastTarget;
        if (messages.isEmpty()
                || target == null
                || target.sendGate() != null
                || !blocked.isEmpty()
                || !isTransacted && (sequence == 0 || confirmer.isDuplicate(sequence))
                || throttle.isDiskFull()) {
            return false;
        }
        int length = uniformLength(target, messages);
        if (length < 0 || !admission.tryAdmitBatch(messages.size(), length, target, isTransacted)) {
            return false;
        }
        messages.forEach(message -> credit.use(message.length()));
        if (isTransacted) {
            messages.forEach(message -> transaction.add(target, message));
            backpressure.onAccepted(credit, target.queues(), length);
            credit.replenish(length);
        } else {
            appendAndConfirm(target, sequence, messages, length);
        }
        return true;
    }

    /** The total size of messages that are valid, within the credit, and alike in destination and durability; else -1. */
    private int uniformLength(SendDestination target, List<StoredMessage> messages) {
        Durability level = null;
        int length = 0;
        for (int i = 0; i < messages.size(); i++) {
            StoredMessage message = messages.get(i);
            if (!credit.covers(length)
                    || !message.isIntact()
                    || !hasValidCompression(message)
                    || !publisher.isFor(target, message)
                    || level != null && publisher.levelOf(message) != level) {
                return -1;
            }
            level = publisher.levelOf(message);
            length += message.length();
        }
        return length;
    }

    /** Appends admitted messages of one durability level, and confirms them once the append has reached that level. */
    private void appendAndConfirm(SendDestination target, long sequence, List<StoredMessage> messages, int length) {
        confirmer.recordDeferredRejections();
        try (WriteDurabilityScope scope = effects.require(publisher.levelOf(messages.get(0)))) {
            long before = effects.lastPosition();
            long last = sequence + messages.size() - 1;
            boolean areStored = publisher.publishAll(
                    target, messages, sender, new ProducerSequence(confirmer.producerId(), sequence), true);
            backpressure.onAccepted(credit, publisher.lastQueues(target), length);
            confirmer.advance(last, before);
            confirmer.confirm(scope.confirmablePosition(), last, length, messages.size());
            if (!areStored) {
                requireConfirmationsNearLimit();
            }
        }
    }

    /** @return the gate that the send must wait for, or null if the send was accepted or rejected */
    DestinationSendGate trySend(long sequence, boolean isTransacted, StoredMessage message) {
        if (isTransacted) {
            sendTransacted(message);
        } else if (sequence == 0) {
            sendUnconfirmed(message);
        } else {
            return sendConfirmed(sequence, message);
        }
        return null;
    }

    private DestinationSendGate sendConfirmed(long sequence, StoredMessage message) {
        // Sequences may have gaps: a message that no queue stored was confirmed without a journal record.
        if (confirmer.isDuplicate(sequence)) {
            confirmer.repeatOutcome(sequence, message.length());
            return null;
        }
        if (throttle.isDiskFull()) {
            confirmer.rejectUnjournaled(sequence, ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            credit.replenish(message.length());
            return null;
        }
        try {
            // 1. Authorize.
            SendDestination target = authorize(message);

            // 2. Admit: check the disk and the heap, then the destination's own limits.
            admission.admitConfirmed(message, target);
            DestinationSendGate gate = target.sendGate();
            if (gate != null && !gate.isOpen()) {
                if (gate.isRejecting() || memory.isExhausted()) {
                    throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, confirmer.describe(gate));
                }
                return gate;
            }

            // 3. Append and confirm.
            appendAndConfirm(target, sequence, List.of(message), message.length());
        } catch (RequestRejectedException e) {
            confirmer.reject(sequence, e.code(), e.getMessage());
            credit.replenish(message.length());
        }
        return null;
    }

    /** The client does not wait for this send, so a rejection can only be logged. */
    private void sendUnconfirmed(StoredMessage message) {
        try {
            if (throttle.isDiskFull() && memory.isFull()) {
                throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            }
            SendDestination target = authorize(message);
            admission.admitUnconfirmed(message, target);
            publishUnconfirmed(target, message);
        } catch (RequestRejectedException e) {
            publisher.logRejection(sender.name(), e);
        }
        // The warning precedes the credit, so that the client sends no more than a window without heeding it.
        requireConfirmationsNearLimit();
        credit.replenish(message.length());
    }

    private void publishUnconfirmed(SendDestination target, StoredMessage message) {
        DestinationSendGate gate = target.sendGate();
        boolean isOverLimit = gate != null && !gate.hasRoom();
        publisher.publish(target, message, sender, null, true);
        if (isOverLimit) {
            gate.onOverrun();
            backpressure.onAcceptedOverLimit(credit, gate, message.length());
        } else {
            backpressure.onAcceptedUnconfirmed(credit, publisher.lastQueues(target), message.length());
        }
    }

    /**
     * The commit publishes and confirms the message. A rejection marks the transaction rollback-only, except that of a
     * reply to a requester that has gone: see {@link SendDestination#failsTransactions}.
     */
    private void sendTransacted(StoredMessage message) {
        try {
            if (throttle.isDiskFull()) {
                throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            }
            SendDestination target = authorize(message);
            admission.admitTransacted(message, target);
            transaction.add(target, message);
            backpressure.onAccepted(credit, target.queues(), message.length());
        } catch (RequestRejectedException e) {
            if (e.code() == ErrorCode.INVALID_DESTINATION && publisher.isForTemporary(message)) {
                publisher.logRejection(sender.name(), e);
                transaction.addDropped();
            } else {
                transaction.addRejected(e.code(), e.getMessage());
            }
        }
        credit.replenish(message.length());
    }

    /** Checks the declared length only: decompressing every message would cost the event loop too much. */
    private boolean hasValidCompression(StoredMessage message) {
        return !MessageCompression.isCompressed(message.buffer(), message.offset(), message.length())
                || effects.format().allows(EffectsSchemaVersions.COMPRESSION)
                        && MessageCompression.hasValidLength(message.buffer(), message.offset(), message.length());
    }

    /** Resolves the message's destination and checks that the client has permission to send to it. */
    private SendDestination authorize(StoredMessage message) throws RequestRejectedException {
        lastTarget = publisher.route(message, lastTarget, permissions);
        return lastTarget;
    }

    /** Authorizes the open transaction's sends again, and marks it rollback-only if one is no longer permitted. */
    void onPermissionsChanged() {
        lastTarget = null;
        transaction.targets().forEach(target -> {
            try {
                permissions.checkSend(target.nameText(), target.isQueue());
            } catch (RequestRejectedException e) {
                transaction.addRejected(e.code(), e.getMessage());
            }
        });
    }

    /** If the next send might be rejected, makes the client wait for its outcome even if it is non-persistent. */
    void requireConfirmationsNearLimit() {
        if (admission.isNearLimit(lastTarget)) {
            confirmer.requireConfirmations();
        }
    }

    /** Rejects a send that has waited too long for a full or paused destination. */
    void onTimeout(long sequence, int length, DestinationSendGate obstacle, long waitedMs) {
        confirmer.rejectTimedOut(sequence, length, obstacle, waitedMs);
    }

    /**
     * Handles a checksum failure by closing the socket, so that the client resumes and resends in order from this
     * message. The client keeps no copy of an unconfirmed send: such a message is dropped and the socket stays open, so
     * that the following ones are not lost with it.
     */
    private void rejectCorrupt(long sequence, boolean isTransacted, StoredMessage message) {
        traffic.onDamagedInTransit();
        if (sequence != 0 || isTransacted) {
            // The client counts attempts by this text, so it must not vary with the damage.
            throw new ProtocolViolationException(
                    ErrorCode.DAMAGED_IN_TRANSIT,
                    "sent message failed its checksum: session=" + confirmer.sessionNumber() + " sequence=" + sequence
                            + " checksum=" + Integer.toHexString(message.checksum()));
        }
        credit.use(message.length());
        credit.replenish(message.length());
        LOGGER.warn(
                "non-persistent message failed its checksum and was dropped: client={} length={}",
                sender.name(),
                message.length());
    }
}
