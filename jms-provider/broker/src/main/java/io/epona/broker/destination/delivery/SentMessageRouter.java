package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.wire.DestinationKind;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Routes sent messages, stores them in the journal or memory, and adds them to their destination's queues. Event loop
 * only.
 */
public final class SentMessageRouter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SentMessageRouter.class);
    private static final ProducerSequence NO_ORIGIN = new ProducerSequence(0, 0);

    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final InMemoryMessageStore memory;
    private final ExternalBodyStore bodies;
    private final JournalReferenceCounts references;
    private final HistoryGaps gaps;
    private final boolean isJournalDurable;
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    private final NewQueueEntry entry = new NewQueueEntry();
    private final PendingBatch batch;
    /** The message that {@link #encoded} wraps. */
    private StoredMessage read;

    private final IntArrayList durableTargets = new IntArrayList();
    private final List<MessageQueue> selected = new ArrayList<>();
    private final MessageNumberSequence numbers;
    private final DuplicateFilter duplicates;
    private final RouteResolver routes;
    private long publishedCount;
    private AppendListener appendListener = (destination, number, length) -> {};

    public SentMessageRouter(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            InMemoryMessageStore memory,
            ExternalBodyStore bodies,
            JournalReferenceCounts references,
            HistoryGaps gaps,
            MessageNumberSequence numbers,
            boolean isJournalDurable) {
        this.gaps = gaps;
        this.destinations = destinations;
        this.references = references;
        this.effects = effects;
        this.memory = memory;
        this.bodies = bodies;
        this.isJournalDurable = isJournalDurable;
        this.numbers = numbers;
        this.routes = new RouteResolver(destinations);
        this.duplicates = new DuplicateFilter(destinations, effects, routes);
        this.batch = new PendingBatch(effects, numbers, references, gaps);
    }

    public DuplicateFilter duplicates() {
        return duplicates;
    }

    public RouteResolver routes() {
        return routes;
    }

    public long lastNumber() {
        return numbers.last();
    }

    /** See {@link MessageNumberSequence#lastCoarse}. */
    public long lastCoarseNumber() {
        return numbers.lastCoarse();
    }

    /** Ensures that later messages count as newer than a time, and returns the number of that time. */
    long advanceTo(long timeMs) {
        return numbers.advanceTo(timeMs);
    }

    /** Allocates the next number of the sequence that messages and transactions share. */
    public long takeNumber() {
        return numbers.take();
    }

    /** The number of messages sent since the broker started, including those that no queue received. */
    public long publishedCount() {
        return publishedCount;
    }

    public void setAppendListener(AppendListener listener) {
        appendListener = listener;
    }

    /** Reports a persistent message that a large transaction has journaled, now that its commit has numbered it. */
    public void onCommitted(SendDestination sendDestination, long number, int length) {
        sendDestination.onJournaled();
        appendListener.onAppended(sendDestination.number(), number, length);
    }

    /** Counts messages sent to a target. */
    public void onPublished(SendDestination sendDestination, long count) {
        publishedCount += count;
        sendDestination.onPublished(count);
    }

    /** Ensures that later message numbers are greater than this one. */
    public void resumeAfter(long number) {
        numbers.resumeAfter(number);
    }

    /**
     * Resolves and authorizes a message's destination.
     *
     * @param previous the target of the sender's previous message, which is tried first and is already authorized
     */
    public SendDestination route(StoredMessage message, SendDestination previous, DestinationAuthorizer sender)
            throws RequestRejectedException {
        requireWellFormed(message);
        boolean isQueue = encoded.isForQueue();
        if (!isQueue && encoded.destinationKind() != DestinationKind.TOPIC.value()) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "message destination is not a queue or topic: kind=" + encoded.destinationKind());
        }
        if (previous != null && isFor(previous, message)) {
            return previous;
        }
        int at = encoded.offset(MessagePart.DESTINATION);
        int length = encoded.length(MessagePart.DESTINATION);
        SendDestination known = destinations.sendDestinations().find(encoded.buffer(), at, length, isQueue);
        if (known != null) {
            sender.checkSend(known.nameText(), isQueue);
            return known;
        }
        String name = encoded.text(MessagePart.DESTINATION);
        sender.checkSend(name, isQueue);
        return destinations.target(name, isQueue, sender);
    }

    /** Whether a message is well-formed and addressed to a target that still exists. */
    public boolean isFor(SendDestination sendDestination, StoredMessage message) {
        read(message);
        DestinationKind kind = sendDestination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
        return !sendDestination.isDeleted()
                && encoded.isWellFormed()
                && encoded.destinationKind() == kind.value()
                && sendDestination.hasName(
                        encoded.buffer(),
                        encoded.offset(MessagePart.DESTINATION),
                        encoded.length(MessagePart.DESTINATION));
    }

    /** Whether a well-formed message is addressed to a temporary destination, which need not exist. */
    public boolean isForTemporary(StoredMessage message) {
        read(message);
        return TemporaryDestinations.isTemporary(encoded.text(MessagePart.DESTINATION));
    }

    /** Whether a well-formed message is persistent. */
    public boolean isPersistent(StoredMessage message) {
        read(message);
        return encoded.isPersistent();
    }

    /** Rejects a malformed message. May be called before the message is due to be processed. */
    public void requireWellFormed(StoredMessage message) {
        read(message);
        if (!encoded.isWellFormed()) {
            throw new ProtocolViolationException(
                    ErrorCode.MALFORMED_FRAME, "message is truncated: length=" + message.length());
        }
    }

    /** The queues that may receive a message that the broker has stored; none if its destination was deleted. */
    public List<MessageQueue> queuesOf(StoredMessage message) {
        read(message);
        return destinations.queuesOf(encoded.text(MessagePart.DESTINATION), encoded.isForQueue());
    }

    /** The priority of a message that the broker has stored. */
    public int priorityOf(StoredMessage message) {
        read(message);
        return encoded.priority();
    }

    /** Like {@link DuplicateFilter#idOf}, without decoding the message again. */
    public String duplicateIdOf(SendDestination destination, StoredMessage message) {
        read(message);
        return duplicates.idOf(destination, encoded);
    }

    /** The durability level that the message's confirmation must wait for. */
    public Durability levelOf(StoredMessage message) {
        read(message);
        return encoded.level(effects.defaultLevel());
    }

    /**
     * Stores a message and adds it to the target's queues that accept it.
     *
     * @param sender null if the broker itself sends it
     * @param origin the producer sequence that becomes durable with the message, or null
     * @return whether the message was journaled as persistent
     */
    public boolean publish(
            SendDestination sendDestination,
            StoredMessage message,
            SendingConnectionIdentity sender,
            ProducerSequence origin) {
        List<MessageQueue> queues = sendDestination.selected(message, sender, selected);
        return publishTo(sendDestination, queues, message, origin);
    }

    /**
     * Like {@link #publish}, for a client's message, which is dropped if it is a duplicate by its id.
     *
     * @param isResent whether an earlier run of the broker may have received it. If only non-durable subscriptions accept
     *     it, that run may have delivered it and left no record. They may miss a message in a crash, but must not get one
     *     twice, so it is dropped.
     */
    public boolean publishSent(
            SendDestination destination,
            StoredMessage message,
            SendingConnectionIdentity sender,
            ProducerSequence origin,
            boolean isResent) {
        duplicates.begin();
        return publishCopy(destination, message, sender, origin, isResent);
    }

    private boolean publishCopy(
            SendDestination destination,
            StoredMessage message,
            SendingConnectionIdentity sender,
            ProducerSequence origin,
            boolean isResent) {
        if (duplicates.dropsCopy(destination, message)) {
            return false;
        }
        List<MessageQueue> queues = destination.selected(message, sender, selected);
        if (isResent && !destination.isQueue() && !isRetained(destination) && !hasDurableQueue(queues)) {
            queues = List.of();
        }
        return publishUnique(destination, queues, message, duplicateIdOf(destination, message), origin);
    }

    /** @param id the message's duplicate id, or null */
    private boolean publishUnique(
            SendDestination destination,
            List<MessageQueue> queues,
            StoredMessage message,
            String id,
            ProducerSequence origin) {
        if (id == null || !duplicates.isSupported()) {
            return publishTo(destination, queues, message, origin);
        }
        // The id, the message and the sequence are one group, whose last record has the sequence.
        try (RecordGroup group = effects.openGroup()) {
            boolean isStored =
                    duplicates.add(destination, id, message) && publishTo(destination, queues, message, null);
            duplicates.record(destination);
            if (origin != null) {
                effects.producerAdvanced(origin.producerId(), origin.sequence());
            }
            group.end();
            return isStored;
        }
    }

    /**
     * Like {@link #publishSent}, for a message whose routes lead to these targets. The copies and the sequence are one
     * record group.
     *
     * @param sender null if the broker itself sends it; its id is then not checked
     * @return whether all copies were journaled as persistent
     */
    public boolean publishRouted(
            SendDestination source,
            List<SendDestination> targets,
            StoredMessage message,
            SendingConnectionIdentity sender,
            ProducerSequence origin,
            boolean isResent) {
        long firstNumber = lastNumber() + 1;
        boolean areStored = true;
        duplicates.begin();
        try (RecordGroup group = effects.openGroup()) {
            for (SendDestination target : targets) {
                StoredMessage copy = routes.copyFor(target, source, message);
                areStored &= sender == null
                        ? publish(target, copy, null, null)
                        : publishCopy(target, copy, sender, null, isResent);
            }
            if (!group.isEmpty()) {
                effects.producerAdvanced(origin.producerId(), origin.sequence());
                withholdUnjournaled(firstNumber, targets);
            }
            group.end();
        }
        return areStored;
    }

    /** Like {@link #publishRouted}, for an unconfirmed send. Its copies need no common record group: a crash loses all. */
    public void publishUnconfirmed(
            SendDestination source,
            List<SendDestination> targets,
            StoredMessage message,
            SendingConnectionIdentity sender) {
        duplicates.begin();
        for (int i = 0; i < targets.size(); i++) {
            publishCopy(targets.get(i), routes.copyFor(targets.get(i), source, message), sender, null, false);
        }
    }

    /**
     * Publishes the in-memory sends of a transaction, within the caller's record group. Consecutive ones with the
     * same target and sender form a batch.
     *
     * @param targets that of each message
     * @param senders that of each message, by its index
     */
    public void publishTransacted(
            List<SendDestination> targets,
            List<StoredMessage> messages,
            IntFunction<SendingConnectionIdentity> senders) {
        effects.requireGroup();
        duplicates.begin();
        int start = 0;
        for (int end = 1; end <= messages.size(); end++) {
            SendingConnectionIdentity sender = senders.apply(start);
            if (end == messages.size() || targets.get(end) != targets.get(start) || senders.apply(end) != sender) {
                publishAll(targets.get(start), messages, start, end, sender, null);
                start = end;
            }
        }
    }

    /** A subscription that is catching up reads its messages from the journal, even if the retention has ended. */
    private static boolean isRetained(SendDestination destination) {
        return destination.isRetained() || destination.hasCatchUpSubscription();
    }

    private boolean publishTo(
            SendDestination sendDestination,
            List<MessageQueue> queues,
            StoredMessage message,
            ProducerSequence origin) {
        onPublished(sendDestination, 1);
        boolean isRetained = isRetained(sendDestination);
        if (!isRetained
                && !sendDestination.isQueue()
                && sendDestination.number() != 0
                && isJournalDurable
                && !hasDurableQueue(queues)) {
            noteGap(sendDestination, message, origin);
        }
        return (isRetained || !queues.isEmpty())
                && store(sendDestination, queues, isRetained, message, origin);
    }

    /**
     * Journals that a persistent message to a topic is not stored, followed by the producer's sequence. The session
     * assumes that the last record of a send holds its sequence, and compaction may drop earlier records that do. So
     * the gap's record must not be the last.
     */
    private void noteGap(SendDestination topic, StoredMessage message, ProducerSequence origin) {
        read(message);
        boolean isRecorded = encoded.isPersistent() && gaps.onNotJournaled(topic.name(), takeNumber());
        if (isRecorded && origin != null) {
            effects.producerAdvanced(origin.producerId(), origin.sequence());
        }
    }

    /**
     * Withholds a transaction's messages that have no journal record until the last record, its commit, is durable.
     *
     * <p>Otherwise: 1. A consumer receives a non-persistent one. 2. The broker crashes and loses the commit. 3. The
     * transaction is rolled back, or is replayed and delivers the message again.
     *
     * @param firstNumber the lowest number that the transaction's messages may have
     */
    public void withholdUnjournaled(long firstNumber, Collection<SendDestination> targets) {
        if (hasUnjournaledFrom(firstNumber)) {
            for (SendDestination sendDestination : new HashSet<>(targets)) {
                for (MessageQueue queue : sendDestination.queues()) {
                    queue.releaseWithheld(effects.durablePosition());
                    queue.withhold(firstNumber, effects.lastPosition());
                }
            }
        }
    }

    /** Whether the journal is durable, and a message with this number or a higher one was queued without a record. */
    public boolean hasUnjournaledFrom(long firstNumber) {
        return isJournalDurable && numbers.lastUnjournaled() >= firstNumber;
    }

    /** The queues that accepted the message that was just published to this target. Valid until the next one. */
    public List<MessageQueue> lastQueues(SendDestination sendDestination) {
        return sendDestination.isSelective() ? selected : sendDestination.queues();
    }

    /**
     * Like {@link #publishSent}, for the messages in {@code [from, to)}. Consecutive persistent ones share a journal record.
     *
     * @param origin that of the first message, or null in a transaction. If it is given, no message has a duplicate id.
     * @return whether all were journaled as persistent
     */
    public boolean publishAll(
            SendDestination destination,
            List<StoredMessage> messages,
            int from,
            int to,
            SendingConnectionIdentity sender,
            ProducerSequence origin) {
        boolean isBatched =
                to - from > 1 && isJournalDurable && effects.versions().allows(EffectType.MESSAGE_BATCH);
        boolean isRetained = isRetained(destination);
        boolean areStored = true;
        for (int i = from; i < to; i++) {
            StoredMessage message = messages.get(i);
            if (origin == null && duplicates.dropsCopy(destination, message)) {
                areStored = false;
                continue;
            }
            read(message);
            List<MessageQueue> queues = destination.selected(message, sender, selected);
            String id = origin == null ? duplicateIdOf(destination, message) : null;
            boolean mayJoin = isBatched && id == null && encoded.isPersistent();
            if (mayJoin && PendingBatch.accepts(message) && (isRetained || hasDurableQueue(queues))) {
                if (!batch.tryAdd(destination, queues, message, encoded)) {
                    storeBatch(destination, origin, i - from);
                    boolean isAdded = batch.tryAdd(destination, queues, message, encoded);
                    assert isAdded : "an empty batch has no room: length=" + message.length();
                }
            } else if (mayJoin && !isRetained && queues.isEmpty() && batch.count() > 0) {
                onPublished(destination, 1);
                batch.skip();
                areStored = false;
            } else {
                storeBatch(destination, origin, i - from);
                ProducerSequence own = origin == null ? null : origin.plus(i - from);
                areStored &= publishUnique(destination, queues, message, id, own);
            }
        }
        storeBatch(destination, origin, to - from);
        return areStored;
    }

    /** @param endIndex the index, counted from the origin, of the message that follows the batch */
    private void storeBatch(SendDestination destination, ProducerSequence origin, int endIndex) {
        if (batch.count() > 0) {
            onPublished(destination, batch.count());
            destination.onJournaled();
            // The record's last sequence covers the skipped messages, too.
            ProducerSequence first = origin == null ? NO_ORIGIN : origin.plus(endIndex - batch.count());
            batch.store(destination, first, appendListener);
        }
    }

    /** Like {@link #publish}, for the broker's own message to a queue, regardless of the queue's limits. */
    void store(MessageQueue queue, StoredMessage message) {
        store(destinations.sendDestinations().of(queue), List.of(queue), false, message, null);
    }

    /** @param isRetained whether a persistent message is journaled even if no durable queue receives it */
    private boolean store(
            SendDestination destination,
            List<MessageQueue> queues,
            boolean isRetained,
            StoredMessage message,
            ProducerSequence origin) {
        read(message);
        boolean isPersistent = isJournalDurable && encoded.isPersistent() && (isRetained || hasDurableQueue(queues));
        if (queues.isEmpty() && !isPersistent) {
            return false;
        }
        boolean isSpilled = !isPersistent && isJournalDurable && memory.isFull();
        long number = takeNumber();
        // Read the fields before appending: an append may recycle the buffer that holds this message.
        entry.read(encoded, message.size(), groups);
        long position;
        if (isPersistent || isSpilled) {
            bodies.addReference(message, 0, number, isPersistent);
            PendingBatch.listDurable(queues, durableTargets);
            position = effects.messageAdded(
                    number, origin == null ? NO_ORIGIN : origin, durableTargets, isSpilled, message);
        } else {
            numbers.onUnjournaled();
            long slot = memory.store(message);
            memory.retain(slot, queues.size() - 1);
            position = ~slot;
        }
        if (isPersistent) {
            destination.onJournaled();
            appendListener.onAppended(destination.number(), number, entry.length());
        }
        entry.addTo(queues, 0, queues.size(), number, position, isSpilled, references);
        return isPersistent;
    }

    /** Decodes a message, unless it is the one that was decoded last. */
    private void read(StoredMessage message) {
        if (message != read) {
            read = null;
            if (!encoded.wrap(message.buffer(), message.offset(), message.length())) {
                throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "not a message: " + encoded.describe());
            }
            read = message;
        }
    }

    /** Logs a rejected message for which no sender awaits a response. */
    public void logRejection(String sender, RequestRejectedException refusal) {
        LOGGER.warn(
                "message rejected: sender={} code={} reason={}",
                sender,
                refusal.code().label(),
                refusal.getMessage());
    }

    public static boolean hasDurableQueue(List<MessageQueue> queues) {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).isDurable()) {
                return true;
            }
        }
        return false;
    }
}
