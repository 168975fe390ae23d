package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerCredit;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.flow.SendCapacityCheck;
import io.epona.broker.destination.flow.SendMode;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.WriteDurabilityScope;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.buffer.NioBuffer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Processes the messages that one session sends: authorize, admit, append, confirm. Event loop only.
 *
 * <p>The unit of that path is a <em>run</em>: consecutive messages of a batch that have the same outcome. A message that
 * may have an outcome of its own is a run of one.
 *
 * <p>Sends are processed in arrival order. If a destination is full or paused, that send and all later sends and
 * commits of the session wait in {@link BlockedSendQueue}.
 */
public final class SendPipeline {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SendPipeline.class);
    /**
     * After this many single messages in a row, the rest of a batch is not searched for runs. One is normal: a message for
     * another destination than the last one goes alone, which authorizes the destination.
     */
    private static final int MAX_RUN_MISSES = 2;

    private final SendingConnectionIdentity sender;
    private final ConnectionAuthorizer authorizer;
    private final TransactionSendBuffer transaction;
    private final ProducerCredit credit;
    private final BlockedSendQueue blocked;
    /** Whether a send may pass a closed gate, because it would otherwise deadlock. */
    private final BiPredicate<DestinationSendGate, List<SendDestination>> mayPass;

    private final SentMessageValidator validator;
    private final SendCapacityCheck capacity;
    private final SessionConfirmationSender confirmer;
    private final SentMessageRouter router;
    private final JournalEffectWriter effects;
    private final InMemoryMessageStore memory;
    private final ProducerThrottle throttle;
    private final ConsumerBackpressure backpressure;

    /** The destination of the previous send, already authorized; null if there is none. */
    private SendDestination lastDestination;
    /** The destinations that stored the previous send: its own, or the targets of its routes. */
    private List<SendDestination> lastTargets = List.of();

    /** The last sequence that the client may have sent to an earlier run of the broker. */
    private long earlierRunTo;

    SendPipeline(
            SendingClient connection,
            SentMessageValidator validator,
            TransactionSendBuffer transaction,
            ProducerCredit credit,
            BlockedSendQueue blocked,
            BiPredicate<DestinationSendGate, List<SendDestination>> mayPass,
            SendCapacityCheck capacity,
            SessionConfirmationSender confirmer,
            SentMessageRouter router,
            JournalEffectWriter effects,
            InMemoryMessageStore memory,
            FlowControl flow) {
        this.sender = connection.sender();
        this.authorizer = connection.authorizer();
        this.validator = validator;
        this.transaction = transaction;
        this.credit = credit;
        this.blocked = blocked;
        this.mayPass = mayPass;
        this.capacity = capacity;
        this.confirmer = confirmer;
        this.router = router;
        this.effects = effects;
        this.memory = memory;

        this.throttle = flow.throttle();
        this.backpressure = flow.backpressure();
    }

    void setEarlierRunTo(long sequence) {
        earlierRunTo = sequence;
    }

    /**
     * Processes messages with consecutive sequences. The outcome is that of sending them one by one.
     *
     * @param sequence that of the first message; 0 if the client expects no confirmations
     * @param messages not retained
     */
    public void send(long sequence, boolean isTransacted, List<StoredMessage> messages) {
        SendMode mode = SendMode.of(sequence, isTransacted);
        int count = messages.size();
        int misses = 0;
        int from = 0;
        while (from < count) {
            long next = sequence == 0 ? 0 : sequence + from;
            int end = misses < MAX_RUN_MISSES && count - from > 1 ? endOfRun(next, mode, messages, from) : from;
            int to = Math.max(end, from + 1);
            if (end > from || validate(next, mode, messages.get(from))) {
                sendOrBlock(next, mode, messages, from, to);
            }
            misses = to - from > 1 ? 0 : misses + 1;
            from = to;
        }
    }

    /** Processes a message whose external body has just been received intact. */
    public void sendHead(long sequence, boolean isTransacted, StoredMessage head) {
        validator.checkLength(head.size());
        sendOrBlock(sequence, SendMode.of(sequence, isTransacted), List.of(head), 0, 1);
    }

    /**
     * The index up to which messages have the same outcome: they are valid, within the credit, alike in destination and
     * durability, have no duplicate id, and there is room for all of them.
     */
    private int endOfRun(long sequence, SendMode mode, List<StoredMessage> messages, int from) {
        if (mode == SendMode.UNCONFIRMED
                || lastDestination == null
                || router.routes().hasRoutes(lastDestination)
                || !blocked.isEmpty()
                || mode == SendMode.CONFIRMED && (sequence <= earlierRunTo || confirmer.isDuplicate(sequence))
                || throttle.isDiskFull()) {
            return from;
        }
        // A transaction meets the destination's limits at its commit.
        DestinationSendGate gate = mode == SendMode.CONFIRMED ? lastDestination.sendGate() : null;
        DestinationSendGate.Room room = gate == null ? DestinationSendGate.Room.UNLIMITED : gate.room();
        Durability level = null;
        int length = 0;
        int end = from;
        while (end < messages.size() && room.acceptsAfter(end - from, length)) {
            StoredMessage message = messages.get(end);
            if (!credit.covers(length)
                    || !message.isIntact()
                    || !validator.accepts(message)
                    || !router.isFor(lastDestination, message)
                    || router.duplicateIdOf(lastDestination, message) != null
                    || !authorizer.shards().accepts(message, confirmer.producerId())
                    || level != null && router.levelOf(message) != level) {
                break;
            }
            level = router.levelOf(message);
            length += message.length();
            end++;
        }
        return capacity.hasRoomFor(mode, lastDestination, end - from, length) ? end : from;
    }

    /** @return false if the message was dropped */
    private boolean validate(long sequence, SendMode mode, StoredMessage message) {
        if (!message.isIntact()) {
            rejectCorrupt(sequence, mode == SendMode.TRANSACTED, message.length(), message.checksum());
            return false;
        }
        validator.checkProtocol(message);
        return true;
    }

    /** Processes the run {@code [from, to)} now, or queues it until its destination accepts messages. */
    private void sendOrBlock(long sequence, SendMode mode, List<StoredMessage> messages, int from, int to) {
        int length = 0;
        for (int i = from; i < to; i++) {
            int size = messages.get(i).size();
            credit.use(size);
            length += size;
        }
        if (!blocked.isEmpty() && !capacity.tryChargeBlockedSend()) {
            blocked.rejectAllBlocked();
        }
        DestinationSendGate gate = blocked.isEmpty() ? trySend(sequence, mode, messages, from, to, length) : null;
        if (gate != null || !blocked.isEmpty()) {
            assert to == from + 1 : "a run of several messages is blocked";
            router.requireWellFormed(messages.get(from));
            blocked.add(new BlockedSend(sequence, mode, memory.store(messages.get(from))), gate);
        }
    }

    /**
     * @param length the total size of the run's messages
     * @return the gate that the run must wait for, or null if it was accepted or rejected
     */
    private DestinationSendGate trySend(
            long sequence, SendMode mode, List<StoredMessage> messages, int from, int to, int length) {
        // Sequences may have gaps: a message that no queue stored was confirmed without a journal record.
        if (mode == SendMode.CONFIRMED && confirmer.isDuplicate(sequence)) {
            confirmer.repeatOutcome(sequence, length);
            return null;
        }
        StoredMessage first = messages.get(from);
        boolean isDiskFull = throttle.isDiskFull();
        try {
            if (isDiskFull && (mode != SendMode.UNCONFIRMED || memory.isFull())) {
                throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, throttle.describeFullDisk());
            }
            if (confirmer.isStopped()) {
                throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "an earlier send was rejected");
            }
            validator.checkLimit(first);
            // 1. Authorize. Nobody would learn that an unconfirmed send was for another shard, and consumers find it
            // here too.
            if (mode != SendMode.UNCONFIRMED) {
                authorizer.shards().checkSend(first, confirmer.producerId());
            }
            SendDestination destination = router.route(first, lastDestination, authorizer);
            lastDestination = destination;
            requireBody(first);
            List<SendDestination> targets = router.routes().resolve(destination, first, throttle.heap());
            lastTargets = targets;
            DestinationSendGate saturated = targets.size() > 1 ? throttle.admitCopies(mode) : null;
            if (saturated != null) {
                return saturated;
            }
            // 2. Admit: check the disk and the heap, then the destinations' own limits, which a longer run is within.
            admit(mode, targets, first, to - from, length);
            DestinationSendGate closed = mode == SendMode.CONFIRMED && to - from == 1 ? closedGate(targets) : null;
            if (closed != null) {
                return closed;
            }
            // 3. Append. The credit of a confirmed send returns with its confirmation.
            if (mode == SendMode.CONFIRMED) {
                appendAndConfirm(destination, targets, sequence, messages, from, to, length);
                return null;
            } else if (mode == SendMode.TRANSACTED) {
                addToTransaction(destination, targets, messages, from, to, length);
            } else {
                publishUnconfirmed(destination, targets, first);
            }
        } catch (RequestRejectedException e) {
            // Even a run of several: the disk may have filled up since it was chosen.
            for (int i = from; i < to; i++) {
                reject(sequence + (i - from), mode, messages.get(i), e, isDiskFull);
            }
        }
        if (mode == SendMode.UNCONFIRMED) {
            // The warning precedes the credit, so that the client sends no more than a window without heeding it.
            requireConfirmationsNearLimit();
        }
        credit.replenish(length);
        return null;
    }

    /** A body that was discarded for the message limit or a missing permission does not get this far. */
    private void requireBody(StoredMessage message) throws RequestRejectedException {
        ExternalBody body = message.externalBody();
        if (body != null && body.id() == ExternalBody.DISCARDED) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "no room for the message: length=" + message.size() + " " + throttle.describeSpace());
        }
    }

    private void admit(SendMode mode, List<SendDestination> targets, StoredMessage first, int count, int length)
            throws RequestRejectedException {
        for (int i = 0; i < targets.size(); i++) {
            SendDestination target = targets.get(i);
            if (count == 1 && router.duplicateIdOf(target, first) != null) {
                // Nobody would learn of the rejection of an unconfirmed send, so it is stored in any case.
                if (mode != SendMode.UNCONFIRMED) {
                    router.duplicates().admit(target, first);
                }
                capacity.admitDuplicateId(mode);
            }
            // The disk needs room for all copies at once. They share an external body, which is there already.
            capacity.admit(mode, target, count, (count == 1 ? first.length() : length) * targets.size());
        }
    }

    /** The gate that a confirmed send must wait for, or null. Rejects the send if it cannot wait. */
    private DestinationSendGate closedGate(List<SendDestination> targets) throws RequestRejectedException {
        boolean hasGate = targets.size() > 1 || targets.get(0).sendGate() != null;
        DestinationSendGate gate = hasGate ? DestinationSendGate.firstClosed(targets, queue -> false) : null;
        if (gate != null && (gate.isRejecting() || !hasMemoryToWaitFor(gate))) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, confirmer.describe(gate));
        }
        return gate == null || mayPass.test(gate, targets) ? null : gate;
    }

    /** A destination that only awaits its exact counts may have room, so that wait may use the heap's reserve. */
    private boolean hasMemoryToWaitFor(DestinationSendGate gate) {
        return !memory.isExhausted() || !gate.isCertain() && capacity.tryChargeBlockedSend();
    }

    /** Appends a run, and confirms it once the append has reached the run's durability level. */
    private void appendAndConfirm(
            SendDestination destination,
            List<SendDestination> targets,
            long sequence,
            List<StoredMessage> messages,
            int from,
            int to,
            int length) {
        confirmer.recordDeferredRejections();
        try (WriteDurabilityScope scope = effects.require(router.levelOf(messages.get(from)))) {
            long before = effects.lastPosition();
            long last = sequence + (to - from) - 1;
            ProducerSequence origin = new ProducerSequence(confirmer.producerId(), sequence);
            boolean isResent = sequence <= earlierRunTo;
            boolean areStored;
            if (targets != destination.alone()) {
                areStored = router.publishRouted(destination, targets, messages.get(from), sender, origin, isResent);
            } else if (to - from == 1) {
                areStored = router.publishSent(destination, messages.get(from), sender, origin, isResent);
            } else {
                areStored = router.publishAll(destination, messages, from, to, sender, origin);
            }
            backpressure.onAccepted(
                    credit, targets.size() == 1 ? router.lastQueues(targets.get(0)) : queuesOf(targets), length);
            confirmer.advance(last, before);
            confirmer.confirm(scope.confirmablePosition(), last, length, to - from);
            if (!areStored) {
                requireConfirmationsNearLimit();
            }
        }
    }

    /** The commit publishes and confirms the messages. */
    private void addToTransaction(
            SendDestination destination,
            List<SendDestination> targets,
            List<StoredMessage> messages,
            int from,
            int to,
            int length) {
        for (int i = from; i < to; i++) {
            transaction.add(destination, targets, messages.get(i));
        }
        backpressure.onAccepted(credit, targets.size() == 1 ? targets.get(0).queues() : queuesOf(targets), length);
    }

    private static List<MessageQueue> queuesOf(List<SendDestination> targets) {
        return targets.stream().flatMap(target -> target.queues().stream()).toList();
    }

    private void publishUnconfirmed(SendDestination destination, List<SendDestination> targets, StoredMessage message) {
        List<DestinationSendGate> exceeded = List.of();
        for (int i = 0; i < targets.size(); i++) {
            DestinationSendGate gate = targets.get(i).sendGate();
            if (gate != null && !gate.hasRoom()) {
                exceeded = exceeded.isEmpty() ? new ArrayList<>() : exceeded;
                exceeded.add(gate);
            }
        }
        router.publishUnconfirmed(destination, targets, message, sender);
        exceeded.forEach(DestinationSendGate::onOverrun);
        if (!exceeded.isEmpty()) {
            backpressure.onAcceptedOverLimit(credit, exceeded.get(exceeded.size() - 1), message.size());
        } else {
            backpressure.onAcceptedUnconfirmed(
                    credit,
                    targets.size() == 1 ? router.lastQueues(targets.get(0)) : queuesOf(targets),
                    message.size());
        }
    }

    /**
     * A rejected transacted send marks its transaction rollback-only, unless it is a reply to a requester that has gone: see
     * {@link SendDestination#failsTransactions}. A gateway has all its sends confirmed, so such a reply is dropped for it
     * if it is non-persistent, as a JMS client's unconfirmed one is.
     */
    private void reject(
            long sequence, SendMode mode, StoredMessage message, RequestRejectedException reason, boolean isDiskFull) {
        boolean isLateReply = reason.code() == ErrorCode.INVALID_DESTINATION && router.isForTemporary(message);
        if (mode == SendMode.CONFIRMED && (isDiskFull || confirmer.isStopped())) {
            confirmer.rejectUnjournaled(sequence, reason.code(), reason.getMessage());
        } else if (mode == SendMode.CONFIRMED
                && isLateReply
                && confirmer.isForGateway()
                && !router.isPersistent(message)) {
            router.logRejection(sender.name(), reason);
            confirmer.advance(sequence, effects.lastPosition());
            confirmer.confirm(0, sequence, 0);
        } else if (mode == SendMode.CONFIRMED) {
            confirmer.reject(sequence, reason.code(), reason.getMessage());
        } else if (mode == SendMode.UNCONFIRMED) {
            router.logRejection(sender.name(), reason);
        } else if (isLateReply) {
            router.logRejection(sender.name(), reason);
            transaction.addDropped();
        } else {
            transaction.addRejected(reason.code(), reason.getMessage());
        }
    }

    /** Authorizes the open transaction's sends again, and marks it rollback-only if one is no longer permitted. */
    void onPermissionsChanged() {
        lastDestination = null;
        transaction.sources().forEach(destination -> {
            try {
                authorizer.checkSend(destination.nameText(), destination.isQueue());
            } catch (RequestRejectedException e) {
                transaction.addRejected(e.code(), e.getMessage());
            }
        });
    }

    /** Makes the client wait for the outcome of its next send to each destination. */
    void requireConfirmations() {
        confirmer.requireConfirmations();
    }

    /** If the next send might be rejected, makes the client wait for its outcome even if it is non-persistent. */
    void requireConfirmationsNearLimit() {
        // Any send to a source of routes might exceed their limits.
        if (capacity.isNearLimit(lastTargets)
                || lastDestination != null && router.routes().hasRoutes(lastDestination)) {
            confirmer.requireConfirmations();
        }
    }

    /**
     * Handles a checksum failure by closing the socket, so that the client resumes and resends in order from this
     * message. The client keeps no copy of an unconfirmed send: such a message is dropped and the socket stays open, so
     * that the following ones are not lost with it.
     */
    public void rejectCorrupt(long sequence, boolean isTransacted, int length, int checksum) {
        validator.countDamaged();
        if (SendMode.of(sequence, isTransacted) != SendMode.UNCONFIRMED) {
            // The client counts attempts by this text, so it must not vary with the damage.
            throw new ProtocolViolationException(
                    ErrorCode.DAMAGED_IN_TRANSIT,
                    "sent message failed its checksum: session=" + confirmer.sessionNumber() + " sequence=" + sequence
                            + " checksum=" + Integer.toHexString(checksum));
        }
        credit.use(length);
        credit.replenish(length);
        LOGGER.warn(
                "non-persistent message failed its checksum and was dropped: client={} length={}",
                sender.name(),
                length);
    }

    /** A send that waits until its destination accepts messages. The message is kept in a memory slot meanwhile. */
    private final class BlockedSend implements BlockedSendQueue.BlockedOperation {
        private final long sequence;
        private final SendMode mode;
        private final long slot;

        BlockedSend(long sequence, SendMode mode, long slot) {
            this.sequence = sequence;
            this.mode = mode;
            this.slot = slot;
        }

        @Override
        public DestinationSendGate attempt() {
            StoredMessage message = memory.message(slot, new NioBuffer());
            DestinationSendGate gate = trySend(sequence, mode, List.of(message), 0, 1, message.size());
            if (gate == null) {
                drop();
            }
            return gate;
        }

        @Override
        public void reject(DestinationSendGate gate, long waitedMs) {
            confirmer.rejectTimedOut(sequence, memory.size(slot), gate, waitedMs);
            drop();
        }

        @Override
        public void drop() {
            memory.release(slot);
        }

        @Override
        public void audit(ReferenceCountCheck check) {
            check.addSlot(slot);
        }
    }
}
