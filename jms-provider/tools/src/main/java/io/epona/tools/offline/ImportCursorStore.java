package io.epona.tools.offline;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DuplicateFilter;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.ImportCursor;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and replaces a file's {@link ImportCursor} in the journal of a stopped broker. Not thread-safe. */
public final class ImportCursorStore {
    private final BrokerState state;
    private final DestinationRegistry destinations;
    private final DuplicateIdStore ids;
    private final JournalEffectWriter effects;
    private final Journal journal;
    private final DestinationUri uri;
    private final MessageImportEncoder encoder = new MessageImportEncoder();

    /** The number of the stored cursor, if there is one. */
    private final LongArrayList numbers = new LongArrayList();

    private final IntArrayList queues = new IntArrayList();

    ImportCursorStore(BrokerState state, Journal journal, String fileDigest) {
        this.state = state;
        this.journal = journal;
        destinations = state.destinations();
        ids = destinations.duplicateIds();
        effects = state.effects();
        uri = ImportCursor.queueOf(fileDigest);
    }

    /**
     * Call it once, before anything is written.
     *
     * @throws InvalidImportException if the progress is unknown
     */
    public ImportCursor read() throws InvalidImportException {
        MessageQueue queue = destinations.findQueue(uri.name());
        if (queue == null) {
            return ImportCursor.START;
        }
        Optional<ImportCursor> cursor = queue.messageCount() == 1 ? read(queue) : Optional.empty();
        // An online import creates the queue on every shard. Its cursor may be on another one, or in a transaction that
        // is in doubt.
        if (destinations.shards().map() != null
                && cursor.filter(ImportCursor::isOffline).isEmpty()) {
            throw new InvalidImportException(
                    "this file was imported online or into another shard; if that is incomplete, repeat it there: progress="
                            + uri);
        }
        if (queue.messageCount() == 0 && ids.idCount(queue.number()) == 0) {
            return ImportCursor.START;
        }
        return cursor.orElseThrow(() -> new InvalidImportException(
                "cannot tell which messages are imported already, because the progress queue was changed: progress="
                        + uri));
    }

    private Optional<ImportCursor> read(MessageQueue queue) {
        JournalRecordView view = new JournalRecordView();
        queue.entries().forEach((chunk, index) -> {
            numbers.addLong(chunk.number(index));
            journal.read(chunk.position(index), view);
        });
        JournalMessageRecord record = new JournalMessageRecord();
        return record.wrap(view) && record.seek(numbers.getLong(0))
                ? ImportCursor.parse(new MessagePropertyReader(ImportCursor.PROPERTY)
                        .valueOf(record.stored().decode()))
                : Optional.empty();
    }

    /** Replaces the cursor atomically, within the record group that is open, if any. */
    public void write(ImportCursor cursor) throws InvalidImportException {
        Map<String, Object> properties = new TreeMap<>();
        cursor.properties(uri).forEach((name, value) -> properties.put(name, Map.of("string", value)));
        byte[] message = encoder.write(
                        Map.of("destination", uri.toString(), "bodyKind", "empty", "properties", properties))
                .encoded();
        try (RecordGroup group = effects.openGroup()) {
            if (queues.isEmpty()) {
                createQueue();
            }
            if (!numbers.isEmpty()) {
                effects.messagesRemoved(queues.getInt(0), numbers);
            }
            numbers.clear();
            numbers.addLong(state.numbers().take());
            effects.messageAdded(
                    numbers.getLong(0),
                    OfflineMessageImporter.NO_ORIGIN,
                    queues,
                    false,
                    JournalEffectWriter.StoredMessage.of(message));
            group.end();
        }
    }

    private void createQueue() throws InvalidImportException {
        int queue = new ImportedDefinitionsWriter(state).destinationNumber(uri);
        effects.propertiesSet(queue, new TreeMap<>(ImportCursor.QUEUE_PROPERTIES));
        ids.add(queue, DuplicateFilter.hashOf(ImportCursor.START_ID), true, 1, effects);
        ids.record(queue, effects);
        queues.addInt(queue);
    }

    public DestinationUri queue() {
        return uri;
    }
}
