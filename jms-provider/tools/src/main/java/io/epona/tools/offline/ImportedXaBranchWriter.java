package io.epona.tools.offline;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.XaBranchRecordEncoder;
import io.epona.protocol.BranchXid;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ExportedXaBranch;
import io.epona.tools.transfer.ExportedXaOutcome;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Journals the prepared XA branches of an import, and the outcomes of completed ones. What a branch sent stays
 * invisible, and is dropped by recovery, unless {@link #finish} completes. Not thread-safe.
 */
final class ImportedXaBranchWriter {
    private final BrokerState state;
    private final ImportedDefinitionsWriter definitions;
    private final XaBranchRecordEncoder records;
    private final LargeTransactionRecordEncoder largeRecords;
    private final Map<BranchXid, Sends> sends = new HashMap<>();
    /** The numbers of the messages that branches have locked: from the export's to the journal's, null until added. */
    private final Map<Long, Long> lockedNumbers = new HashMap<>();

    private static final class Sends {
        private final List<StoredMessage> inMemory = new ArrayList<>();
        /** The number of the large transaction, 0 for none. */
        private long transaction;

        private long lastOrdinal;
    }

    ImportedXaBranchWriter(BrokerState state, ImportedDefinitionsWriter definitions) {
        this.state = state;
        this.definitions = definitions;
        records = new XaBranchRecordEncoder(state.effects());
        largeRecords = new LargeTransactionRecordEncoder(state.effects());
    }

    /** Whether the journal had this branch or its outcome before the import. */
    boolean isKnown(BranchXid xid) {
        return state.branches().find(xid) != null || state.branches().outcomes().find(xid) != null;
    }

    void begin(ExportedBrokerState source) {
        for (ExportedXaBranch branch : source.branches().values()) {
            branch.consumed().values().forEach(numbers -> numbers.forEach(number -> lockedNumbers.put(number, null)));
        }
    }

    /** Called for each imported message. */
    void onNumbered(long sourceNumber, long number) {
        lockedNumbers.replace(sourceNumber, number);
    }

    /** @param stored the message as it is journaled */
    void addSent(ImportedMessage message, StoredMessage stored) throws InvalidImportException {
        Sends branch = sends.computeIfAbsent(message.branch().xid(), _ -> new Sends());

        if (!message.branch().isLarge()) {
            branch.inMemory.add(stored);
            return;
        }
        if (branch.transaction == 0) {
            branch.transaction = state.numbers().take();
        }
        boolean isTemporary = message.destination().isTemporary();
        int destination = isTemporary ? 0 : definitions.destinationNumber(message.destination());
        state.bodies().addReference(stored, branch.transaction, ++branch.lastOrdinal, !isTemporary);
        largeRecords.added(
                new LargeTransactionRecordEncoder.PendingFields(
                        branch.transaction, branch.lastOrdinal, destination, isTemporary),
                stored);
    }

    void finish(ExportedBrokerState source) {
        source.branches().values().forEach(this::write);
        for (ExportedXaOutcome outcome : source.outcomes()) {
            // An outcome would complete a branch of that id in the journal, without applying its work.
            if (!isKnown(outcome.xid()) && !source.branches().containsKey(outcome.xid())) {
                records.completed(outcome.xid(), outcome.outcome(), outcome.completedMs(), outcome.shards());
            }
        }
    }

    private void write(ExportedXaBranch branch) {
        long number = state.numbers().take();
        Sends sent = sends.getOrDefault(branch.xid(), new Sends());
        try (RecordGroup group = state.effects().openGroup()) {
            sent.inMemory.forEach(message -> records.sent(number, message));
            if (sent.transaction != 0) {
                records.pending(number, sent.transaction);
            }
            branch.consumed().forEach((reference, sourceNumbers) -> {
                MessageQueue queue = reference.find(state.destinations());
                LongArrayList locked = new LongArrayList();
                sourceNumbers.stream()
                        .map(lockedNumbers::get)
                        .filter(Objects::nonNull)
                        .forEach(locked::add);
                if (queue != null) {
                    records.acknowledged(number, queue.number(), locked);
                }
            });
            LongArrayList producers = new LongArrayList();
            branch.producers().forEach(producers::add);
            records.prepared(
                    number,
                    branch.xid(),
                    branch.origin(),
                    branch.preparedMs(),
                    new XaBranchRecordEncoder.BranchSessions(producers, ""),
                    branch.shards(),
                    branch.isCommitting());
            group.end();
        }
    }
}
