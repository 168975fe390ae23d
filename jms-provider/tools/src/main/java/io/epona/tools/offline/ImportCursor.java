package io.epona.tools.offline;

import io.epona.broker.destination.delivery.DuplicateFilter;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The single message in a file's progress queue, which counts its imported entries. Online and offline imports share it. An offline import has no
 * transactions, so it removes the cursor before its first message, and writes the next after its last. After an interruption there is none, and
 * all further imports of the file are rejected. Not thread-safe.
 */
public final class ImportCursor {
    /** The file's digest completes the queue's name. */
    public static final String QUEUE_PREFIX = "epona.import.";

    /** The property with the count. */
    public static final String COUNT = "importedEntries";

    /** The duplicate id of the cursor that each online import sends, and only a new queue accepts. */
    public static final String FIRST_ID = "first";

    /** These override the patterns of the broker's configuration, which could drop, delay or repeat the cursor. */
    public static final Map<String, String> QUEUE_PROPERTIES = Map.of(
            "maxDeliveries", "0",
            "redeliveryDelayMs", "0",
            "ackTimeoutMs", "0",
            "maxMessages", "0",
            "maxBytes", "0",
            "maxAgeMs", "0",
            "duplicateWindow", "100",
            "duplicateIdKey", DuplicateDetection.DEFAULT.idKey());

    private final BrokerState state;
    private final Journal journal;
    private final DestinationUri uri;
    private final LongArrayList numbers = new LongArrayList();
    private int queueNumber;

    ImportCursor(BrokerState state, Journal journal, String fileDigest) {
        this.state = state;
        this.journal = journal;
        uri = DestinationUri.queue(QUEUE_PREFIX + fileDigest);
    }

    /**
     * Reads the count, which is empty before the file's first import. Call it once, before anything is written.
     *
     * @throws InvalidImportException if the progress is unknown
     */
    public OptionalLong read() throws InvalidImportException {
        if (state.shards().map() != null) {
            throw new InvalidImportException(
                    "--once needs --url for a shard, because another shard may have the progress");
        }
        MessageQueue queue = state.destinations().findQueue(uri.name());
        if (queue == null
                || queue.messageCount() == 0
                        && state.destinations().duplicateIds().idCount(queue.number()) == 0) {
            return OptionalLong.empty();
        }
        String count = queue.messageCount() == 1 ? readCount(queue) : null;
        if (count == null || !count.matches("[0-9]{1,18}")) {
            throw new InvalidImportException(
                    "cannot tell which messages are imported already; an import of this file into the directory"
                            + " was interrupted, or its queue was changed; import the rest with --from-line instead of --once: destination="
                            + uri);
        }
        return OptionalLong.of(Long.parseLong(count));
    }

    private String readCount(MessageQueue queue) {
        JournalRecordView view = new JournalRecordView();
        queue.forEach((chunk, index) -> {
            numbers.addLong(chunk.number(index));
            journal.read(chunk.position(index), view);
        });
        JournalMessageRecord record = new JournalMessageRecord();
        return record.wrap(view) && record.seek(numbers.getLong(0))
                ? new MessagePropertyReader(COUNT).valueOf(record.stored().decode())
                : null;
    }

    /** Whether this import has removed the cursor. */
    public boolean isTaken() {
        return queueNumber != 0;
    }

    /** Removes the cursor, and keeps an online import from sending a first one. Idempotent. */
    public void take() throws InvalidImportException {
        if (isTaken()) {
            return;
        }
        JournalEffectWriter effects = state.effects();
        effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
        queueNumber = new ImportedDefinitionsWriter(state).destinationNumber(uri);
        DuplicateIdStore ids = state.destinations().duplicateIds();
        try (RecordGroup group = effects.openGroup()) {
            effects.propertiesSet(queueNumber, new TreeMap<>(QUEUE_PROPERTIES));
            ids.add(queueNumber, DuplicateFilter.hashOf(FIRST_ID), 1, effects);
            ids.record(queueNumber, effects);
            if (!numbers.isEmpty()) {
                effects.messagesRemoved(queueNumber, numbers);
            }
            group.end();
        }
    }

    /** Replaces the cursor that was taken, after all other records of the import. */
    public void write(long count) throws InvalidImportException {
        Map<String, Object> properties =
                Map.of(COUNT, Map.of("long", count), "JMSXGroupID", Map.of("string", uri.name()));
        byte[] message = new MessageImportEncoder()
                .write(Map.of("destination", uri.toString(), "bodyKind", "empty", "properties", properties))
                .encoded();
        IntArrayList queues = new IntArrayList();
        queues.addInt(queueNumber);
        state.effects()
                .messageAdded(
                        state.numbers().take(),
                        OfflineMessageImporter.NO_ORIGIN,
                        queues,
                        false,
                        JournalEffectWriter.StoredMessage.of(message));
    }

    public DestinationUri queue() {
        return uri;
    }
}
