package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerCredit;
import io.epona.broker.destination.flow.SendMode;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.SendAdmission.Run;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.WriteDurabilityScope;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.buffer.NioBuffer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Processes the messages that one session sends: check, admit, append, confirm. Event loop only.
 *
 * <p>A frame is checked and parsed in one pass. {@link SendAdmission} then cuts it into runs, and each run is appended
 * and confirmed as a whole. The outcome is that of sending the messages one by one; a single message is a batch of one.
 *
 * <p>Sends are processed in arrival order. If a destination is full or paused, or a key is held, that send and all
 * later sends and commits of the session wait in {@link BlockedSendQueue}.
 */
public final class SendPipeline {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SendPipeline.class);

    private final SendingConnectionIdentity sender;
    private final ConnectionAuthorizer authorizer;
    /** Null unless the broker has logins. */
    private final SenderVerifier verifier;

    private final TransactionSendBuffer transaction;
    private final ProducerCredit credit;
    private final BlockedSendQueue blocked;
    private final SendAdmission admission;
    private final SessionConfirmationSender confirmer;

    /** The frame that is being processed. All sessions share it. */
    private final SendBatch received;

    private final SentMessageValidator validator;
    private final SentMessageRouter router;
    private final JournalEffectWriter effects;
    private final InMemoryMessageStore memory;
    private final ConsumerBackpressure backpressure;

    /** The last sequence that the client may have sent to an earlier incarnation of the broker. */
    private long lastSequenceBeforeRestart;

    SendPipeline(
            SendingClient connection,
            SendBatch received,
            SentMessageValidator validator,
            TransactionSendBuffer transaction,
            ProducerCredit credit,
            BlockedSendQueue blocked,
            SendAdmission admission,
            SessionConfirmationSender confirmer,
            SentMessageRouter router,
            JournalEffectWriter effects,
            InMemoryMessageStore memory,
            FlowControl flow) {
        this.sender = connection.sender();
        this.authorizer = connection.authorizer();
        this.verifier = authorizer.knowsSenders() ? connection.senderVerifier() : null;
        this.received = received;
        this.validator = validator;
        this.transaction = transaction;
        this.credit = credit;
        this.blocked = blocked;
        this.admission = admission;
        this.confirmer = confirmer;
        this.router = router;
        this.effects = effects;
        this.memory = memory;
        this.backpressure = flow.backpressure();
    }

    void setLastSequenceBeforeRestart(long sequence) {
        lastSequenceBeforeRestart = sequence;
    }

    /**
     * Processes messages with consecutive sequences.
     *
     * @param sequence that of the first message; 0 if the client expects no confirmations
     * @param messages not retained
     */
    public void send(long sequence, boolean isTransacted, List<StoredMessage> messages) {
        received.begin(sequence, SendMode.of(sequence, isTransacted), admission.arrival());
        try {
            for (int i = 0; i < messages.size(); i++) {
                receive(messages.get(i), isTransacted);
            }
            process(received);
        } finally {
            received.clear();
        }
    }

    /** Processes a message whose external body has just been received intact. */
    public void sendHead(long sequence, boolean isTransacted, StoredMessage head) {
        validator.checkLength(head.size());
        received.begin(sequence, SendMode.of(sequence, isTransacted), admission.arrival());
        try {
            credit.use(head.size());
            add(head);
            process(received);
        } finally {
            received.clear();
        }
    }

    /** Checks a message as a part of the frame, charges its credit, and adds it to the batch. */
    private void receive(StoredMessage message, boolean isTransacted) {
        boolean isIntact = message.isIntact();
        ProtocolViolationException violation = isIntact ? validator.violationOf(message) : null;
        if (!isIntact || violation != null || credit.isUsedUp()) {
            // The connection may end here, but the messages before this one get their outcome. That may return credit.
            process(received);
        }
        if (!isIntact) {
            rejectCorrupt(received.sequence(), isTransacted, message.length(), message.checksum());
        } else if (violation != null) {
            throw violation;
        } else {
            credit.use(message.length());
            add(message);
        }
    }

    /**
     * Adds an intact message to the batch. A forged one is rejected only when it is due, since outcomes are in order.
     */
    private void add(StoredMessage message) {
        SentMessage sent = received.add(message);
        if (verifier == null) {
            return;
        }
        try {
            StoredMessage checked = verifier.check(sent, received.mode() != SendMode.UNCONFIRMED);
            if (checked != message) {
                int growth = checked.length() - message.length();
                credit.resize(growth);
                received.replaceLast(checked).setVerdict(new SentMessage.Verdict(growth, null));
            }
        } catch (RequestRejectedException e) {
            sent.setVerdict(new SentMessage.Verdict(0, e));
        }
    }

    /** Gives each message of a batch its outcome, or queues it until its destination accepts messages. */
    private void process(SendBatch batch) {
        while (batch.size() > 0) {
            if (!blocked.isEmpty() && !admission.admitBehindBlocked()) {
                blocked.rejectAllBlocked();
            }
            boolean isBehind = !blocked.isEmpty();
            DestinationSendGate gate = isBehind ? null : trySend(batch);
            if (isBehind || gate != null) {
                SentMessage message = batch.get(0);
                message.requireWellFormed();
                blocked.add(new BlockedSend(batch, memory.store(message.stored())), gate);
                batch.remove(1);
            }
        }
    }

    /**
     * Accepts the first run of a batch or rejects its first message, and removes that from the batch.
     *
     * @return the gate that the first message must wait for instead, or null
     */
    private DestinationSendGate trySend(SendBatch batch) {
        SendMode mode = batch.mode();
        long sequence = batch.sequence();
        SentMessage first = batch.get(0);
        // Sequences may have gaps: a message that no queue stored was confirmed without a journal record.
        if (mode == SendMode.CONFIRMED && confirmer.isDuplicate(sequence)) {
            confirmer.repeatOutcome(sequence, first.size());
            batch.remove(1);
            return null;
        }
        boolean isResent = mode == SendMode.CONFIRMED && sequence <= lastSequenceBeforeRestart;
        int maxCount =
                isResent ? 1 + (int) Math.min(batch.size() - 1, lastSequenceBeforeRestart - sequence) : batch.size();
        boolean isDiskFull = effects.reserve().isDiskFull();
        Run run;
        try {
            run = admission.admit(batch, maxCount, isDiskFull);
        } catch (RequestRejectedException e) {
            reject(sequence, mode, first, e, isDiskFull);
            returnCredit(mode, first.size());
            batch.remove(1);
            return null;
        }
        if (run.gate() != null) {
            return run.gate();
        }
        if (run.idCount() > 0 || run.targets() != run.destination().alone()) {
            for (int i = 0; i < run.count(); i++) {
                router.duplicates().extendTrail(run.destination(), run.targets(), batch.get(i));
            }
        }
        if (mode == SendMode.CONFIRMED) {
            appendAndConfirm(run, batch, isResent);
        } else if (mode == SendMode.TRANSACTED) {
            addToTransaction(run, batch);
        } else {
            appendUnconfirmed(run, batch);
        }
        authorizer.shards().shareSends(run.destination(), run.length(), authorizer.quotas());
        batch.remove(run.count());
        return null;
    }

    private void returnCredit(SendMode mode, int length) {
        if (mode == SendMode.UNCONFIRMED) {
            // The warning precedes the credit, so that the client sends no more than a window without heeding it.
            requireConfirmationsNearLimit();
        }
        credit.replenish(length);
    }

    /**
     * Appends a run, and confirms it once the append has reached the run's durability level. Its credit returns then.
     */
    private void appendAndConfirm(Run run, SendBatch batch, boolean isResent) {
        SendDestination destination = run.destination();
        List<SendDestination> targets = run.targets();
        confirmer.recordDeferredRejections();
        try (WriteDurabilityScope scope = effects.require(batch.get(0).level())) {
            long before = effects.lastPosition();
            long last = batch.sequence() + run.count() - 1;
            ProducerSequence origin = new ProducerSequence(confirmer.producerId(), batch.sequence());
            boolean areStored = targets == destination.alone()
                    ? router.publishSent(destination, batch.first(run.count()), sender, origin, isResent)
                    : router.publishRouted(destination, targets, batch.get(0).stored(), sender, origin, isResent);
            backpressure.onAccepted(credit, lastQueues(destination, targets, batch.get(run.count() - 1)), run.length());
            confirmer.advance(last, before);
            confirmer.confirm(scope.confirmablePosition(), last, run.length(), run.count());
            if (!areStored) {
                requireConfirmationsNearLimit();
            }
        }
    }

    /** The commit publishes and confirms the messages. */
    private void addToTransaction(Run run, SendBatch batch) {
        List<SendDestination> targets = run.targets();
        for (int i = 0; i < run.count(); i++) {
            transaction.add(run.destination(), targets, batch.get(i).stored());
        }
        if (backpressure.hasStarved()) {
            backpressure.onAccepted(
                    credit, queuesOf(run.destination(), targets, batch.get(run.count() - 1)), run.length());
        }
        returnCredit(SendMode.TRANSACTED, run.length());
    }

    /**
     * Backpressure is all that bounds unconfirmed sends, so it sees the limits and the subscribers after each message.
     */
    private void appendUnconfirmed(Run run, SendBatch batch) {
        for (int i = 0; i < run.count(); i++) {
            publishUnconfirmed(run.destination(), run.targets(), batch.get(i));
        }
        returnCredit(SendMode.UNCONFIRMED, run.length());
    }

    /** The queues that may have received the message that was just published. */
    private List<MessageQueue> lastQueues(SendDestination source, List<SendDestination> targets, SentMessage message) {
        return targets.size() == 1 ? router.lastQueues(targets.getFirst()) : queuesOf(source, targets, message);
    }

    /** The queues that accept a message. A topic may have very many others. */
    private List<MessageQueue> queuesOf(SendDestination source, List<SendDestination> targets, SentMessage message) {
        List<MessageQueue> queues = new ArrayList<>();
        for (SendDestination target : targets) {
            StoredMessage copy = router.routes().copyFor(target, source, message.stored());
            queues.addAll(target.selected(copy, sender, new ArrayList<>()));
        }
        return queues;
    }

    private void publishUnconfirmed(SendDestination destination, List<SendDestination> targets, SentMessage message) {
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
            backpressure.onAcceptedOverLimit(credit, exceeded.getLast(), message.size());
        } else {
            backpressure.onAcceptedUnconfirmed(credit, lastQueues(destination, targets, message), message.size());
        }
    }

    /**
     * A rejected transacted send marks its transaction rollback-only, unless it is a reply to a requester that has
     * gone: see {@link SendDestination#failsTransactions}. A gateway has all its sends confirmed, so such a reply is
     * dropped for it if it is non-persistent, as a JMS client's unconfirmed one is.
     */
    private void reject(
            long sequence, SendMode mode, SentMessage message, RequestRejectedException reason, boolean isDiskFull) {
        boolean isLateReply = reason.code() == ErrorCode.INVALID_DESTINATION
                && TemporaryDestinations.isTemporary(message.destinationName());
        if (mode == SendMode.CONFIRMED && (isDiskFull || confirmer.isStopped())) {
            confirmer.rejectUnjournaled(sequence, reason.code(), reason.getMessage());
        } else if (mode == SendMode.CONFIRMED && isLateReply && confirmer.isForGateway() && !message.isPersistent()) {
            router.logRejection(sender.name(), reason);
            confirmer.advance(sequence, effects.lastPosition());
            confirmer.confirm(0, sequence, 0);
        } else if (mode == SendMode.CONFIRMED) {
            confirmer.reject(sequence, reason.code(), reason.getMessage());
        } else if (mode == SendMode.UNCONFIRMED) {
            router.logRejection(sender.name(), reason);
            if (!isLateReply) {
                confirmer.reportDropped(reason.code(), reason.getMessage());
            }
        } else if (isLateReply) {
            router.logRejection(sender.name(), reason);
            transaction.addDropped();
        } else {
            transaction.addRejected(reason.code(), reason.getMessage());
        }
    }

    /** Authorizes the open transaction's sends again, and marks it rollback-only if one is no longer permitted. */
    void onPermissionsChanged() {
        admission.onPermissionsChanged();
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

    /** Warns a session that is being opened if its first sends may be rejected, or have to wait. */
    void onOpen() {
        if (admission.isNearLimit() || admission.expectsUndecidedIds()) {
            confirmer.requireConfirmations();
        }
    }

    /** If the next send might be rejected, makes the client wait for its outcome even if it is non-persistent. */
    private void requireConfirmationsNearLimit() {
        if (admission.isNearLimit()) {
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
        confirmer.reportDropped(ErrorCode.DAMAGED_IN_TRANSIT, "sent message failed its checksum: length=" + length);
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
        private final long arrival;
        private final SentMessage.Verdict verdict;
        private final long slot;

        /** @param slot has the first message of the batch */
        BlockedSend(SendBatch batch, long slot) {
            this.sequence = batch.sequence();
            this.mode = batch.mode();
            this.arrival = batch.arrival();
            this.verdict = batch.get(0).verdict();
            this.slot = slot;
        }

        @Override
        public DestinationSendGate attempt() {
            SendBatch batch = new SendBatch(router.parser());
            batch.begin(sequence, mode, arrival);
            batch.add(memory.message(slot, new NioBuffer())).setVerdict(verdict);
            DestinationSendGate gate = trySend(batch);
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
