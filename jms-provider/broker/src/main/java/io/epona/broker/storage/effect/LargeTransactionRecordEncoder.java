package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.PendingAddedEncoder;
import io.epona.broker.effects.PendingCommittedEncoder;
import io.epona.broker.effects.PendingIndexedEncoder;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects of large transactions through an {@link JournalEffectWriter}. */
public final class LargeTransactionRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    /** Maximum number of routes in one record. */
    private static final int MAX_ROUTES = 4096;

    private final JournalEffectWriter effects;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final PendingAddedEncoder added = new PendingAddedEncoder();
    private final PendingIndexedEncoder indexed = new PendingIndexedEncoder();
    private final PendingCommittedEncoder committed = new PendingCommittedEncoder();
    private final PackedEntries packed = new PackedEntries();

    public LargeTransactionRecordEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /**
     * Identifies a message of an open large transaction.
     *
     * @param ordinal the message's ordinal within the transaction, starting at 1
     * @param destination the number of its queue or topic, 0 for one that does not survive a restart
     * @param isSpilled whether recovery skips the message
     */
    public record PendingFields(long transaction, long ordinal, int destination, boolean isSpilled) {}

    /** Records a message sent by an open transaction, and returns its journal position. */
    public long added(PendingFields fields, StoredMessage message) {
        int length = HEADER
                + PendingAddedEncoder.BLOCK_LENGTH
                + PendingAddedEncoder.messageHeaderLength()
                + message.length();
        MutableDirectBuffer buffer = effects.claim(EffectType.PENDING_ADDED, length);
        added.wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .transaction(fields.transaction())
                .place(fields.ordinal())
                .destination(fields.destination())
                .spilled((short) (fields.isSpilled() ? 1 : 0))
                .checksum(message.checksumToKeep())
                .putMessage(message.buffer(), message.offset(), message.length());
        return effects.commit();
    }

    /** Records a chunk of messages of one priority, omitting those that do not survive a restart. */
    public void indexed(long transaction, int destination, int priority, QueueEntryChunk chunk) {
        packed.pack(chunk);
        if (packed.count() == 0) {
            return;
        }
        int length = HEADER
                + PendingIndexedEncoder.BLOCK_LENGTH
                + PendingIndexedEncoder.entriesHeaderLength()
                + packed.length();
        MutableDirectBuffer buffer = effects.claim(EffectType.PENDING_INDEXED, length);
        indexed.wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .transaction(transaction)
                .destination(destination)
                .priority((short) priority)
                .count(packed.count())
                .putEntries(packed.bytes(), 0, packed.length());
        effects.commit();
    }

    /**
     * Records the commit of a transaction. A long list of routes takes several records in one group.
     *
     * @param shift the value to add to a message's ordinal to get its message number
     * @param routes pairs of a destination and a queue that receives its messages, ordered by destination
     */
    public void committed(long transaction, long shift, IntArrayList routes) {
        int start = 0;
        try (RecordGroup group = effects.openGroup()) {
            do {
                int end = endOfRoutes(routes, start);
                int count = (end - start) / 2;
                int length = HEADER
                        + PendingCommittedEncoder.BLOCK_LENGTH
                        + PendingCommittedEncoder.RoutesEncoder.HEADER_SIZE
                        + count * PendingCommittedEncoder.RoutesEncoder.sbeBlockLength();
                MutableDirectBuffer buffer = effects.claim(EffectType.PENDING_COMMITTED, length);
                PendingCommittedEncoder.RoutesEncoder entries = committed
                        .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                        .transaction(transaction)
                        .shift(shift)
                        .routesCount(count);
                for (int i = start; i < end; i += 2) {
                    entries.next().destination(routes.getInt(i)).queue(routes.getInt(i + 1));
                }
                start = end;
                effects.commit();
            } while (start < routes.size());
            group.end();
        }
    }

    /** Keeps all queues of a destination in one record, so that a reader knows how many queues share each message. */
    private static int endOfRoutes(IntArrayList routes, int start) {
        int end = Math.min(routes.size(), start + 2 * MAX_ROUTES);
        while (end < routes.size() && routes.getInt(end) == routes.getInt(end - 2)) {
            end += 2;
        }
        return end;
    }
}
