package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenEncoder;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.storage.batch.MessageBatchHeader;
import io.epona.broker.storage.batch.MessageBatchRecordBuilder;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.storage.reserve.ReservePause;
import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.Journal;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.FixedFields;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Writes effects directly into the journal's write buffer, or into a checkpoint, and tracks their atomic groups and
 * required durability. An effect outside a {@link RecordGroup} is a group of its own.
 */
public final class JournalEffectWriter {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int MAX_NUMBERS = 4096;

    private final EffectsSchemaVersions versions;
    private final VersionCheckingEffectSink sink;
    private final RecordGroupTracker groups;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final EnqueueRecordEncoder messages;
    private final QueueRecordEncoder queues;
    private final ProducerSequenceRecordEncoder producers;
    private final DestinationRecordEncoder destinations;
    private final DiskReserve reserve = new DiskReserve();
    private final PackedEntries packed = new PackedEntries();
    private final NumbersGivenEncoder numbersGiven = new NumbersGivenEncoder();

    private final Durability defaultLevel;
    private WriteDurabilityScope scope;
    private DurabilityLevel requiredLevel = DurabilityLevel.OS;
    private long lastPosition = -1;
    private long lastFlagPosition = -1;
    private long flagWriteCount;

    /** Null for the writer of a checkpoint. */
    private Journal journal;

    private boolean hasDeferrable;
    private boolean hasUrgent;

    /** @param defaultLevel the default durability of effects */
    public JournalEffectWriter(Durability defaultLevel) {
        this(defaultLevel, new EffectsSchemaVersions());
    }

    /** Creates a writer that shares the active format version with another writer. */
    public JournalEffectWriter(Durability defaultLevel, EffectsSchemaVersions versions) {
        this.defaultLevel = defaultLevel;
        this.versions = versions;
        sink = new VersionCheckingEffectSink(this::versionToWrite, reserve);
        groups = new RecordGroupTracker(sink);
        messages = new EnqueueRecordEncoder(sink);
        queues = new QueueRecordEncoder(sink);
        producers = new ProducerSequenceRecordEncoder(sink);
        destinations = new DestinationRecordEncoder(sink);
        scope = new WriteDurabilityScope(this, null, defaultLevel);
    }

    /** Activates the floor before a journal's first effect, so that a writer that writes nothing changes nothing. */
    private int versionToWrite() {
        if (versions.active() < EffectsSchemaVersions.FLOOR && journal != null) {
            versions.activate(EffectsSchemaVersions.FLOOR, this);
        }
        return versions.active();
    }

    /** The schema version that may be written. */
    public EffectsSchemaVersions versions() {
        return versions;
    }

    /** Must admit each write of messages. */
    public DiskReserve reserve() {
        return reserve;
    }

    /** Creates the backpressure for a source of effects on a full disk. */
    public ReservePause newPause(Runnable onResumed) {
        return new ReservePause(reserve, this::writtenLength, onResumed);
    }

    /** Opens a scope in which effects require this durability. */
    public WriteDurabilityScope require(Durability level) {
        scope = scope.nested(level, scope.isDeferrable());
        return scope;
    }

    /** Opens a scope that sets whether writing effects may be deferred to join a later batch. */
    public WriteDurabilityScope deferrable(boolean isDeferrable) {
        scope = scope.nested(scope.level(), isDeferrable);
        return scope;
    }

    /** Opens a scope for effects that a crash may lose: they are deferrable, and cause no fsync. */
    public WriteDurabilityScope dispensable() {
        scope = scope.nested(Durability.OS, true);
        return scope;
    }

    /** Writes effects that flag messages as redelivered. They have the default durability, whatever scope is open. */
    public void writeRedeliveryFlags(Runnable writing) {
        require(defaultLevel).run(writing);
        lastFlagPosition = lastPosition;
        flagWriteCount++;
    }

    /** How often {@link #writeRedeliveryFlags} has been called. */
    public long flagWriteCount() {
        return flagWriteCount;
    }

    public boolean areRedeliveryFlagsDurable() {
        return lastFlagPosition < durablePosition();
    }

    /** Closes the innermost scope and restores the outer one. */
    void close(WriteDurabilityScope closed, WriteDurabilityScope outer) {
        assert scope == closed : "an inner durability scope is still open";
        scope = outer;
    }

    /** The default durability of effects. */
    public Durability defaultLevel() {
        return defaultLevel;
    }

    /** Whether a non-deferrable effect was written since {@link #takeRequiredLevel}. */
    public boolean isAnyUrgent() {
        return hasUrgent;
    }

    /** Whether effects were written since {@link #takeRequiredLevel}, and all of them are deferrable. */
    public boolean areAllDeferrable() {
        return hasDeferrable && !hasUrgent;
    }

    /** Returns and resets the highest durability that an effect has required since the last call. */
    public DurabilityLevel takeRequiredLevel() {
        hasDeferrable = false;
        hasUrgent = false;
        DurabilityLevel taken = requiredLevel;
        requiredLevel = DurabilityLevel.OS;
        return taken;
    }

    /** The {@link WriteDurabilityScope#confirmablePosition} of the innermost open scope. */
    public long confirmablePosition() {
        return scope.confirmablePosition();
    }

    /** Opens a scope whose effects are atomic. Within another one, it joins that one's group. */
    public RecordGroup openGroup() {
        // An activation is a group of its own.
        versionToWrite();
        return groups.open();
    }

    /** Whether a {@link RecordGroup} is open, or was abandoned with effects in it. */
    public boolean isGroupOpen() {
        return groups.isOpen();
    }

    /** Guards an operation whose effects are correct only together with others of its caller. */
    public void requireGroup() {
        groups.requireOpen();
    }

    /** Guards an operation that must not be part of a group, or that takes all effects so far to be complete. */
    public void requireNoGroup() {
        groups.requireNoneOpen();
    }

    /** Directs effects to the journal. Called once, after recovery. */
    public void open(Journal openedJournal) {
        journal = openedJournal;
        reserve.open(openedJournal);
        sink.open(new JournalEffectSink(openedJournal));
    }

    /** See {@link Journal#durablePosition}. */
    public long durablePosition() {
        return journal.durablePosition();
    }

    /** Directs effects to something other than the journal, such as a checkpoint. */
    public void open(EffectSink destination) {
        sink.open(destination);
    }

    /** The producer of a message and its sequence number, 0 for none. */
    public record ProducerSequence(long producerId, long sequence) {
        /** The sequence this many sends later. */
        public ProducerSequence plus(int count) {
            return new ProducerSequence(producerId, sequence + count);
        }
    }

    /**
     * Records that a message was added to its target queues.
     *
     * @param targets the queue numbers
     * @param isSpilled whether recovery skips the message
     * @return the journal position of the record
     */
    public long messageAdded(
            long number, ProducerSequence origin, IntArrayList targets, boolean isSpilled, StoredMessage message) {
        messages.added(number, origin, targets, isSpilled, message);
        return commit();
    }

    /**
     * Records that a batch of messages was added to its target queues, or relocated.
     *
     * @return the journal position of the record, which all its messages share
     */
    public long messageBatch(MessageBatchHeader fields, MessageBatchRecordBuilder batch) {
        MutableDirectBuffer buffer = claim(EffectType.MESSAGE_BATCH, batch.encodedLength(fields));
        batch.encode(fields, buffer, sink.claimOffset());
        return commit();
    }

    /** Records that messages were removed from a queue. A long list takes several records in one group. */
    public void messagesRemoved(int queue, LongArrayList numbers) {
        try (RecordGroup group = openGroup()) {
            for (int start = 0; start < numbers.size(); start += MAX_NUMBERS) {
                int count = Math.min(MAX_NUMBERS, numbers.size() - start);
                queues.messagesRemoved(queue, numbers, start, count);
                commit();
            }
            group.end();
        }
    }

    /** Records the commit of a transaction, as the last effect of the open group. */
    public void transactionCommitted(long producerId, long sequence) {
        requireGroup();
        producers.transactionCommitted(producerId, sequence);
        commit();
    }

    /** Records that a send or commit was permanently rejected. */
    public void sequenceRejected(long producerId, long sequence, ErrorCode code) {
        producers.sequenceRejected(producerId, sequence, 0, code);
        commit();
    }

    /**
     * Records rejections as one group, so that recovery finds all of them or none. Consecutive ones share a record:
     * producers that keep trying on a full disk would otherwise fill its reserve with state that compaction must keep.
     *
     * @param rejections in order, and not empty
     * @return the position of the group
     */
    public long sequencesRejected(long producerId, Map<Long, ErrorCode> rejections) {
        int earlierCount = 0;
        try (RecordGroup group = openGroup()) {
            for (Map.Entry<Long, ErrorCode> rejection : rejections.entrySet()) {
                if (earlierCount < Short.MAX_VALUE && rejections.get(rejection.getKey() + 1) == rejection.getValue()) {
                    earlierCount++;
                } else {
                    producers.sequenceRejected(producerId, rejection.getKey(), earlierCount, rejection.getValue());
                    commit();
                    earlierCount = 0;
                }
            }
            group.end();
        }
        return groups.groupPosition();
    }

    /** Records that a producer's deduplication state is no longer needed. */
    public void producerForgotten(long producerId) {
        producers.forgotten(producerId);
        commit();
    }

    /** Records that a connection started consuming from a queue. */
    public void consumersAttached(ConnectionId connection, int queue) {
        queues.consumersAttached(connection, queue);
        commit();
    }

    /** Records that a connection stopped consuming from a queue. */
    public void consumersDetached(ConnectionId connection, int queue) {
        queues.consumersDetached(connection, queue);
        commit();
    }

    /**
     * Writes a copy of a message at the end of the log, for compaction.
     *
     * @param targets the numbers of the queues that contain the message
     * @param histories its {@code DeliveryHistory} in each queue
     * @param duesMs its due time in each queue, 0 if it is not delayed
     * @return the journal position of the copy
     */
    public long messageRelocated(
            long number,
            boolean isSpilled,
            IntArrayList targets,
            IntArrayList histories,
            LongArrayList duesMs,
            StoredMessage message) {
        messages.relocated(number, isSpilled, targets, histories, duesMs, message);
        return commit();
    }

    /**
     * Like {@link #messageRelocated}, for a message with no deliveries and its own due time. The copy is smaller than
     * the original.
     */
    public long messageRelocatedAsSent(long number, boolean isSpilled, IntArrayList targets, StoredMessage message) {
        messages.relocatedAsSent(number, isSpilled, targets, message);
        return commit();
    }

    /** Records the highest message and destination numbers assigned so far. */
    public void numbersGiven(long lastMessage, int lastDestination) {
        numbersGiven(lastMessage, 0, lastDestination);
    }

    /** Also records the highest coarse message number, for a reader that will not see the earlier records. */
    public void numbersGiven(long lastMessage, long lastCoarseMessage, int lastDestination) {
        MutableDirectBuffer buffer = claim(EffectType.NUMBERS_GIVEN, HEADER + NumbersGivenEncoder.BLOCK_LENGTH);
        numbersGiven
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .lastMessage(lastMessage)
                .lastDestination(lastDestination)
                .lastCoarseMessage(lastCoarseMessage);
        commit();
    }

    /** Records the last sequence number of a producer. */
    public void producerAdvanced(long producerId, long sequence) {
        producers.advanced(producerId, sequence);
        commit();
    }

    /** Records a chunk of a queue's entries of one priority, omitting those that do not survive a restart. */
    public void messagesIndexed(int queue, int priority, QueueEntryChunk chunk) {
        packed.pack(chunk);
        if (packed.count() == 0) {
            return;
        }
        queues.messagesIndexed(queue, priority, packed);
        commit();
    }

    /** Records that a queue or topic exists. */
    public void destinationCreated(
            int destination, boolean isQueue, String name, DestinationOrigin origin, String creator) {
        destinations.created(destination, isQueue, name, origin, creator);
        commit();
    }

    /** Records that a durable subscription exists. */
    public void subscriptionCreated(SubscriptionFields fields, String creator) {
        destinations.subscriptionCreated(fields, creator);
        commit();
    }

    /** Records the deletion of a durable subscription. */
    public void subscriptionDeleted(int queue) {
        destinations.subscriptionDeleted(queue);
        commit();
    }

    /** Records the deletion of a queue or topic. */
    public void destinationDeleted(int destination) {
        destinations.deleted(destination);
        commit();
    }

    /** Records the complete set of properties of a queue or topic. */
    public void propertiesSet(int destination, Map<String, String> values) {
        destinations.propertiesSet(destination, values);
        commit();
    }

    /** Records an effect that is already encoded, with its header. */
    public long encoded(EffectType type, DirectBuffer effect) {
        claim(type, effect.capacity()).putBytes(claimOffset(), effect, 0, effect.capacity());
        return commit();
    }

    /** The position of the last effect, or -1 if there is none. Its result may be confirmed once that is durable. */
    public long lastPosition() {
        return lastPosition;
    }

    /** The position of the first effect in the last effect's group. A group may span segments. */
    public long groupPosition() {
        return groups.groupPosition();
    }

    /** The size of all records so far. Unlike the log's growth, it leaves out the unused ends of segments. */
    public long writtenLength() {
        return sink.claimedLength();
    }

    int claimOffset() {
        return sink.claimOffset();
    }

    long commit() {
        lastPosition = groups.commit();
        if (scope.level() == Durability.FSYNC) {
            requiredLevel = DurabilityLevel.FSYNC;
        }
        hasDeferrable |= scope.isDeferrable();
        hasUrgent |= !scope.isDeferrable();
        return lastPosition;
    }

    MutableDirectBuffer claim(EffectType type, int length) {
        return sink.claim(type, length);
    }

    /** The location of an encoded message, and the {@link MessageChecksum} that arrived with it. */
    public record StoredMessage(DirectBuffer buffer, int offset, int length, int checksum) {
        /** A message without a checksum; one is computed when it is stored or sent. */
        public StoredMessage(DirectBuffer buffer, int offset, int length) {
            this(buffer, offset, length, MessageChecksum.NONE);
        }

        /** A message that fills an array. */
        public static StoredMessage of(byte[] bytes) {
            NioBuffer buffer = new NioBuffer();
            buffer.wrap(bytes);
            return new StoredMessage(buffer, 0, bytes.length);
        }

        /** Returns a new view of the message's fields, as {@link EncodedMessage#of} does. */
        public EncodedMessage decode() {
            return EncodedMessage.of(buffer, offset, length);
        }

        /** Whether the delivery mode is persistent. Reads nothing but the flags. */
        public boolean isPersistent() {
            return FixedFields.isPersistent(buffer, offset);
        }

        /** The reference to the message's body if that is stored apart, otherwise null. */
        public ExternalBody externalBody() {
            return ExternalBody.of(buffer, offset, length);
        }

        /** The length with an external body included. It counts for limits and credit. */
        public int size() {
            return ExternalBody.sizeOf(buffer, offset, length);
        }

        /** Returns a copy of the message's bytes. */
        public byte[] bytes() {
            byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            return bytes;
        }

        /** Whether the bytes match the checksum; true if there is no checksum. */
        public boolean isIntact() {
            return MessageChecksum.matches(checksum, buffer, offset, length);
        }

        /** The checksum to store or send with the message. An existing checksum is never recomputed. */
        public int checksumToKeep() {
            return checksum != MessageChecksum.NONE ? checksum : MessageChecksum.of(buffer, offset, length);
        }
    }
}
