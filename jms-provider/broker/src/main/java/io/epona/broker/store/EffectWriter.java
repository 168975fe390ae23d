package io.epona.broker.store;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenEncoder;
import io.epona.broker.queue.EntryChunk;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.Journal;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageChecksum;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes effects straight into the journal's write buffer, or into a checkpoint. Every effect is a group of its own
 * unless it says otherwise.
 */
public final class EffectWriter {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int MAX_NUMBERS = 4096;

    private final EffectsFormat format;
    private VersionedSink sink;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageEffects messages = new MessageEffects(this);
    private final QueueEffects queues = new QueueEffects(this);
    private final ProducerEffects producers = new ProducerEffects(this);
    private final DestinationEffects destinations = new DestinationEffects(this);
    private final PackedEntries packed = new PackedEntries();
    private final NumbersGivenEncoder numbersGiven = new NumbersGivenEncoder();

    private final Durability usualLevel;
    private EffectTerms terms;
    private DurabilityLevel demand = DurabilityLevel.OS;
    private long lastPosition = -1;
    private long groupPosition = -1;
    private boolean isGroupOpen;
    private boolean hasPatient;
    private boolean hasUrgent;
    private boolean isJoining;
    private boolean isEndAwaited;

    /** @param usualLevel that effects need, unless said otherwise */
    public EffectWriter(Durability usualLevel) {
        this(usualLevel, new EffectsFormat());
    }

    /** A writer that shares the active version with another one. */
    public EffectWriter(Durability usualLevel, EffectsFormat format) {
        this.usualLevel = usualLevel;
        this.format = format;
        terms = new EffectTerms(this, null, usualLevel);
    }

    /** Which version of the schema may be written. */
    public EffectsFormat format() {
        return format;
    }

    /** The effects need this level until the terms are closed. */
    public EffectTerms need(Durability level) {
        terms = terms.within(level, terms.isPatient());
        return terms;
    }

    /** Until the terms are closed, the effects may go to the disk later, with others, or may not. */
    public EffectTerms patient(boolean isPatient) {
        terms = terms.within(terms.level(), isPatient);
        return terms;
    }

    /** The terms are over, and those hold again within which they were opened. */
    void close(EffectTerms closed, EffectTerms outer) {
        assert terms == closed : "terms were opened later, and are open yet";
        terms = outer;
    }

    /** The level of effects that nothing else is said of. */
    public Durability usualLevel() {
        return usualLevel;
    }

    /** Whether there is something to write since {@link #takeDemand} that is not patient. */
    public boolean isAnyUrgent() {
        return hasUrgent;
    }

    /** Whether there is something to write since {@link #takeDemand}, and all of it is patient. */
    public boolean areAllPatient() {
        return hasPatient && !hasUrgent;
    }

    /** The highest level that an effect since the last call needs. */
    public DurabilityLevel takeDemand() {
        hasPatient = false;
        hasUrgent = false;
        DurabilityLevel taken = demand;
        demand = DurabilityLevel.OS;
        return taken;
    }

    /** As {@link EffectTerms#confirmablePosition}, of those that are open. */
    public long confirmablePosition() {
        return terms.confirmablePosition();
    }

    /** Whether effects were written of a group that lacks its end. */
    public boolean isGroupOpen() {
        return isGroupOpen;
    }

    /** Writes to this journal from now on; called once, after recovery. */
    public void open(Journal openedJournal) {
        sink = new VersionedSink(new JournalSink(openedJournal), format);
    }

    /** Writes to a checkpoint. */
    public void open(CheckpointSink checkpoint) {
        sink = new VersionedSink(checkpoint, format);
    }

    /** Who sent a message, and with which sequence: 0 for none. */
    public record Origin(long producerId, long sequence) {}

    /**
     * A message is in the queues of its targets.
     *
     * @param targets numbers of the queues
     * @param isSpilled whether a restart is to skip it
     * @param endsGroup false within a transaction
     * @return where it is in the journal
     */
    public long messageAdded(
            long number,
            Origin origin,
            IntArrayList targets,
            boolean isSpilled,
            StoredMessage message,
            boolean endsGroup) {
        messages.added(number, origin, targets, isSpilled, message);
        return commit(endsGroup);
    }

    /** Messages have left a queue; several records of one group if they are very many. */
    public void messagesRemoved(int queue, LongArrayList numbers, boolean endsGroup) {
        for (int start = 0; start < numbers.size(); start += MAX_NUMBERS) {
            int count = Math.min(MAX_NUMBERS, numbers.size() - start);
            queues.messagesRemoved(queue, numbers, start, count);
            commit(endsGroup && start + count == numbers.size());
        }
    }

    /** Ends the group of a transaction. */
    public void transactionCommitted(long producerId, long sequence) {
        producers.transactionCommitted(producerId, sequence);
        commit(true);
    }

    /** A send or commit was refused for good. */
    public void sequenceRejected(long producerId, long sequence, ErrorCode code) {
        producers.sequenceRejected(producerId, sequence, code);
        commitAlone();
    }

    /** A producer ended in good order. */
    public void producerForgotten(long producerId) {
        producers.forgotten(producerId);
        commitAlone();
    }

    /** A connection has begun to consume from a queue. */
    public void consumersAttached(ConnectionId connection, int queue) {
        queues.consumersAttached(connection, queue);
        commitAlone();
    }

    /** A connection no longer consumes from a queue. */
    public void consumersDetached(ConnectionId connection, int queue) {
        queues.consumersDetached(connection, queue);
        commitAlone();
    }

    /**
     * A message was copied to the end of the log.
     *
     * @param targets numbers of the queues that have it
     * @param deliveryCounts of the message in each of them
     * @param duesMs until when the message waits in each of them, 0 if it does not
     * @return where it is in the journal
     */
    public long messageRelocated(
            long number,
            boolean isSpilled,
            IntArrayList targets,
            IntArrayList deliveryCounts,
            LongArrayList duesMs,
            StoredMessage message) {
        messages.relocated(number, isSpilled, targets, deliveryCounts, duesMs, message);
        return commitAlone();
    }

    /** Up to these, numbers of messages and destinations were given. */
    public void numbersGiven(long lastMessage, int lastDestination) {
        MutableDirectBuffer buffer = claim(NumbersGivenEncoder.TEMPLATE_ID, HEADER + NumbersGivenEncoder.BLOCK_LENGTH);
        numbersGiven
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .lastMessage(lastMessage)
                .lastDestination(lastDestination);
        commitAlone();
    }

    /** How far a producer got. */
    public void producerAdvanced(long producerId, long sequence) {
        producers.advanced(producerId, sequence);
        commitAlone();
    }

    /** A run of messages of one priority is in a queue; those that do not outlive the broker are left out. */
    public void messagesIndexed(int queue, int priority, EntryChunk chunk) {
        packed.pack(chunk);
        if (packed.count() == 0) {
            return;
        }
        queues.messagesIndexed(queue, priority, packed);
        commitAlone();
    }

    /** A queue or topic exists. */
    public void destinationCreated(int destination, boolean isQueue, String name) {
        destinations.created(destination, isQueue, name);
        commitAlone();
    }

    /**
     * A durable subscription, with the numbers of its queue and its topic.
     *
     * @param clientId empty if it is a shared one without
     * @param selector empty for all messages
     */
    public record SubscriptionFields(
            int queue, int topic, boolean isShared, boolean isNoLocal, String clientId, String name, String selector) {}

    /** A durable subscription exists. */
    public void subscriptionCreated(SubscriptionFields fields) {
        destinations.subscriptionCreated(fields);
        commitAlone();
    }

    /** A durable subscription exists no longer. */
    public void subscriptionDeleted(int queue) {
        destinations.subscriptionDeleted(queue);
        commitAlone();
    }

    /** A queue or topic exists no longer. */
    public void destinationDeleted(int destination) {
        destinations.deleted(destination);
        commitAlone();
    }

    /** A queue or topic has these properties and no others. */
    public void propertiesSet(int destination, Map<String, String> values) {
        destinations.propertiesSet(destination, values);
        commitAlone();
    }

    /** Position of the last effect; what follows from it may be told once that is durable. -1 if there is none yet. */
    public long lastPosition() {
        return lastPosition;
    }

    /** Position of the first effect in the group of the last one: the group may lie in several segments. */
    public long groupPosition() {
        return groupPosition;
    }

    int claimOffset() {
        return sink.claimOffset();
    }

    long commit(boolean endsGroup) {
        lastPosition = sink.commit(endsGroup);
        if (!isGroupOpen) {
            groupPosition = lastPosition;
        }
        isGroupOpen = !endsGroup;
        if (terms.level() == Durability.FSYNC) {
            demand = DurabilityLevel.FSYNC;
        }
        hasPatient |= terms.isPatient();
        hasUrgent |= !terms.isPatient();
        return lastPosition;
    }

    /** Writes effects. */
    @FunctionalInterface
    public interface Writing<E extends Exception> {
        /** Does it. */
        void run() throws E;
    }

    /** Has effects that are groups of their own else be one group with the next effect, which must end it. */
    public <E extends Exception> void joinNext(Writing<E> writing) throws E {
        isJoining = true;
        try {
            writing.run();
        } finally {
            isJoining = false;
            isEndAwaited = isGroupOpen;
        }
    }

    /** Ends an effect that is a group of its own: within another one it would end that early. */
    private long commitAlone() {
        assert isJoining || isEndAwaited || !isGroupOpen : "group lacks its end";
        isEndAwaited = false;
        return commit(!isJoining);
    }

    MutableDirectBuffer claim(int type, int length) {
        return sink.claim(type, length);
    }

    /** Where the bytes of an encoded message are, and the {@link MessageChecksum} that came with them. */
    public record StoredMessage(DirectBuffer buffer, int offset, int length, int checksum) {
        /** A message without a checksum; it gets one when it is stored or sent. */
        public StoredMessage(DirectBuffer buffer, int offset, int length) {
            this(buffer, offset, length, MessageChecksum.NONE);
        }

        /** A copy of its bytes. */
        public byte[] bytes() {
            byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            return bytes;
        }

        /** Whether its bytes match its checksum, if it has one. */
        public boolean isIntact() {
            return MessageChecksum.matches(checksum, buffer, offset, length);
        }

        /** The checksum to store or send with it: never a new one in place of one that it has. */
        public int checksumToKeep() {
            return checksum != MessageChecksum.NONE ? checksum : MessageChecksum.of(buffer, offset, length);
        }
    }
}
