package io.epona.tools.offline;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.body.ExternalBodyWriter;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.HistoryRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.RequeueRecordEncoder;
import io.epona.broker.storage.effect.RequeuedMessages;
import io.epona.broker.storage.effect.ShardMapRecordEncoder;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.JournalSegment;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.shard.ShardSets;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.IntHashSet;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.tools.inspect.OfflineBrokerState;
import io.epona.tools.transfer.DefinitionsPlan;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.LossOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Appends an export to the journal of a stopped broker: first {@link #begin}, then the messages, then {@link #finish}.
 * A message keeps its number, which is its arrival time, unless the journal has a higher one. Holds the journal's lock
 * until it is closed, and blocks on the disk. Not thread-safe.
 */
public final class OfflineMessageImporter implements AutoCloseable {
    static final ProducerSequence NO_ORIGIN = new ProducerSequence(0, 0);
    /** 2000-01-01. Lower numbers are not times: earlier imports counted from 1. */
    private static final long MIN_ARRIVAL_US = 946_684_800_000_000L;
    /** A number that is further ahead would date all later messages of the broker in the future. */
    private static final long MAX_CLOCK_SKEW_US = TimeUnit.DAYS.toMicros(1);
    /**
     * A requeue record with the due time 0 keeps the sender's delay, so "at once" is written as a time in the past: the
     * first one without a meaning of its own.
     */
    private static final long PAST_MS = QueueEntryDeadlines.DEAD_LETTER_DUE_MS + 1;

    private final OfflineBrokerState offline = new OfflineBrokerState();
    private final BrokerState state = offline.state();
    private final JournalEffectWriter effects = state.effects();
    private final ImportedDefinitionsWriter definitions = new ImportedDefinitionsWriter(state);
    private final ImportedXaBranchWriter branches = new ImportedXaBranchWriter(state, definitions);
    private final IntArrayList queues = new IntArrayList();
    /** The queues that have received the previous message, under its number. */
    private final IntHashSet previousQueues = new IntHashSet();

    private final BlockingJournalWriter writer;
    private final long nowMs;
    private final boolean isNew;
    private ExportedBrokerState exported = new ExportedBrokerState();
    private ImportedMessage previous;
    private long previousNumber;
    private long unknownCount;
    private long renumberedCount;
    private long appendedCount;
    private long durableCount;

    /** Writes effects that are atomic with a message. */
    public interface Progress {
        void record() throws InvalidImportException;
    }

    private OfflineMessageImporter(Path directory, long nowMs) throws JournalOpenException {
        this.nowMs = nowMs;
        BrokerRecovery recovery = new BrokerRecovery(state);
        // An import delivers nothing, so it keeps no durable records in direct memory.
        JournalConfig config = JournalConfig.builder(directory).hotTailLength(0).build();
        writer = BlockingJournalWriter.open(config, new JournalRecoveryHandler() {
            @Override
            public void onRecord(JournalRecordView view) {
                try {
                    recovery.onRecord(view);
                } catch (IllegalStateException | IndexOutOfBoundsException _) {
                    unknownCount++;
                }
            }

            @Override
            public void onEnd(JournalSegment oldest) {
                SiteRole role = state.siteState().role();
                if (!role.isWritable()) {
                    offline.close();
                    throw new IllegalStateException(
                            "this is the journal of a site that is not the primary; import into the primary: role="
                                    + role.label() + " directory=" + directory);
                }
            }
        });
        recovery.unknownQueues().forEach(queue -> state.destinations().tables().resumeAfter(queue.number()));
        state.numbers().resumeAfter(state.history().lastRecovered());
        isNew = state.numbers().last() == 0
                && state.destinations().lastNumber() == 0
                && state.destinations().shards().map() == null;
        effects.open(writer.journal());
        state.bodies().open(writer.journal());
    }

    /**
     * Opens and reads a journal, or creates one.
     *
     * @param directory the directory of the segments
     * @param nowMs the arrival time of messages that have none
     * @throws io.epona.journal.JournalLockedException if a broker or another tool holds the lock
     * @throws JournalOpenException if the journal cannot be opened
     * @throws IllegalStateException if a newer version wrote it, or its site is not the primary
     */
    public static OfflineMessageImporter open(Path directory, long nowMs) throws JournalOpenException {
        OfflineMessageImporter opened = new OfflineMessageImporter(directory, nowMs);
        if (opened.unknownCount > 0) {
            opened.close();
            throw new IllegalStateException("journal was written by a newer version: directory=" + directory
                    + " unknownRecords=" + opened.unknownCount);
        }
        return opened;
    }

    /** Rejects a loss report that was not made for this journal. */
    public void check(LossOrigin origin) throws InvalidImportException {
        origin.checkMark(state.siteState().promotionRow());
        if (state.shards().map() != null) {
            origin.checkShard(state.shards().shard());
        }
    }

    /**
     * Describes what prevents the import. Writes nothing.
     *
     * @param firstNumber the number of the first message in the export, 0 if it has none
     */
    public List<String> conflicts(ExportedBrokerState source, long firstNumber) {
        List<String> conflicts = new ArrayList<>();
        definitions.plan(source).steps(DefinitionsPlan.Action.CONFLICT).forEach(step -> conflicts.add(step.describe()));
        for (BranchXid xid : source.branches().keySet()) {
            if (branches.isKnown(xid)) {
                conflicts.add("xid=" + xid + " (the journal has this branch, or its outcome)");
            }
        }
        if (!becomesShard(source)) {
            source.crossShardTransactions()
                    .forEach(
                            xid -> conflicts.add(
                                    "xid=" + xid
                                            + " (it is a cross-shard transaction, which only a new journal can take over, from a complete export)"));
        }
        // The progress is a message number, which is meaningless among renumbered messages or another history.
        for (ExportedBrokerState.CatchUp catchUp : source.catchUps()) {
            if (catchUp.subscription().find(state.destinations()) != null
                    || state.numbers().last() >= Math.min(firstNumber, catchUp.number()) && !isNew) {
                conflicts.add(
                        "subscription=" + catchUp.subscription().subscription().name()
                                + " (it is reading history, which only a new journal can continue)");
            }
        }
        return conflicts;
    }

    public boolean hasQueue(String name) {
        return state.destinations().findQueue(name) != null;
    }

    /** The progress of a file in this journal. */
    public ImportCursorStore cursorStore(String fileDigest) {
        return new ImportCursorStore(state, writer.journal(), fileDigest);
    }

    /** Whether this is a shard that has no slots of a destination. */
    public boolean isOnOtherShards(DestinationUri destination) {
        ShardMembership membership = state.shards();
        return membership.map() != null
                && !ShardSets.contains(
                        membership.map().shardsOf(destination.name(), destination.isQueue()), membership.shard());
    }

    /** Whether the import makes this journal the shard that was exported. */
    public boolean becomesShard(ExportedBrokerState source) {
        return source.shard() != null && isNew;
    }

    /** Creates the destinations and subscriptions, which must have no {@link #conflicts}. */
    public void begin(ExportedBrokerState source) throws InvalidImportException {
        exported = source;
        if (isNew) {
            effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
        }
        definitions.writeDestinations(source);
        branches.begin(source);
    }

    /**
     * Adds a message, which is durable once {@link #durableCount} includes it. Creates its queue or subscriptions if
     * they are missing.
     *
     * @return false if it was skipped because it is a topic message without subscriptions
     * @throws InvalidImportException if a subscription of that name belongs to another topic
     * @throws IOException if the disk is full; all earlier messages are then durable
     * @throws JournalFailedException if the journal has failed
     */
    public boolean add(ImportedMessage message) throws InvalidImportException, IOException {
        return add(message, () -> {});
    }

    /**
     * Like {@link #add(ImportedMessage)}. The progress is recorded in the message's record group, unless a branch has
     * sent it.
     */
    public boolean add(ImportedMessage message, Progress progress) throws InvalidImportException, IOException {
        if (writer.journal().isFull()) {
            // Writing on until the journal fails would leave an unknown number of unconfirmed messages in it.
            sync();
            throw new IOException("disk is full: " + writer.journal().describeSpace());
        }
        if (message.branch() != null) {
            state.numbers().advanceTo(nowMs);
            branches.addSent(message, storeBody(message));
        } else if (message.targets().isEmpty() && !message.history().isConsumed()) {
            return false;
        } else {
            append(message, progress);
        }
        appendedCount++;
        if (writer.isSyncDue()) {
            sync();
        }
        return true;
    }

    /** Returns the message itself or, if it is long, stores its body and returns its head. */
    private StoredMessage storeBody(ImportedMessage message) throws IOException {
        if (!message.needsExternalBody()) {
            return StoredMessage.of(message.encoded());
        }
        EncodedMessage whole = message.headers();
        int bodyAt = whole.offset(EncodedMessage.MessagePart.BODY);
        int end = message.encoded().length;
        try (ExternalBodyWriter body = state.bodies().begin(end - bodyAt)) {
            for (int at = bodyAt; at < end; at += Protocol.LARGE_FRAME_LENGTH) {
                body.write(whole.buffer(), at, Math.min(Protocol.LARGE_FRAME_LENGTH, end - at));
                if (writer.isSyncDue()) {
                    sync();
                }
            }
            return StoredMessage.of(body.reference().head(Arrays.copyOf(message.encoded(), bodyAt)));
        }
    }

    private void append(ImportedMessage message, Progress progress) throws InvalidImportException, IOException {
        queues.clear();
        for (ImportedMessage.Target target : message.targets()) {
            queues.addInt(definitions.queueNumber(message.destination(), target.subscription()));
        }
        StoredMessage stored = storeBody(message);
        long sourceNumber = message.history().number();
        // A crash must not separate a message from its delivery counts, its due times and the progress.
        try (RecordGroup group = effects.openGroup()) {
            if (message.isCopyOf(previous) && queues.stream().noneMatch(previousQueues::contains)) {
                state.bodies().addReference(stored, 0, previousNumber, false);
                appendCopy(message, stored);
            } else {
                previous = message;
                previousNumber = nextNumber(sourceNumber);
                previousQueues.clear();
                state.bodies().addReference(stored, 0, previousNumber, true);
                appendOriginal(message, stored);
            }
            progress.record();
            group.end();
        }
        previousQueues.addAll(queues);
        branches.onNumbered(sourceNumber, previousNumber);
    }

    /** Numbers ascend through the journal, which replay and search rely on. */
    private long nextNumber(long sourceNumber) {
        long arrivalUs = MessageNumbers.timeUs(sourceNumber);
        if (arrivalUs < MIN_ARRIVAL_US || arrivalUs > TimeUnit.MILLISECONDS.toMicros(nowMs) + MAX_CLOCK_SKEW_US) {
            state.numbers().advanceTo(nowMs);
        } else if (arrivalUs >= MessageNumbers.timeUs(state.numbers().last())) {
            if (MessageNumbers.isFine(sourceNumber)) {
                state.numbers().refine();
            }
            state.numbers().resumeAfter(state.ages().rescale(sourceNumber) - 1);
        }
        long number = state.numbers().take();
        renumberedCount += sourceNumber != 0 && number != sourceNumber ? 1 : 0;
        return number;
    }

    private void appendOriginal(ImportedMessage message, StoredMessage stored) {
        long rescheduledMs = message.history().rescheduledMs();
        if (rescheduledMs != ImportedMessage.AS_SENT) {
            new HistoryRecordEncoder(effects).rescheduled(new long[] {previousNumber}, new long[] {rescheduledMs});
        }
        List<Integer> requeued = IntStream.range(0, queues.size())
                .filter(i -> !message.targets().get(i).isAsSent())
                .boxed()
                .toList();
        effects.messageAdded(previousNumber, NO_ORIGIN, queues, false, stored);
        for (int i = 0; i < requeued.size(); i++) {
            ImportedMessage.Target target = message.targets().get(requeued.get(i));
            long dueMs = target.dueMs() == ImportedMessage.AS_SENT ? 0 : target.dueMs() == 0 ? PAST_MS : target.dueMs();
            RequeuedMessages entry = new RequeuedMessages();
            entry.add(previousNumber, target.history(), dueMs);
            new RequeueRecordEncoder(effects).write(queues.getInt(requeued.get(i)), entry);
        }
    }

    /** Adds another version of the previous message to further subscriptions, as a seek does. */
    private void appendCopy(ImportedMessage message, StoredMessage stored) {
        IntArrayList histories = new IntArrayList();
        LongArrayList duesMs = new LongArrayList();
        for (ImportedMessage.Target target : message.targets()) {
            histories.addInt(target.history());
            duesMs.addLong(
                    target.dueMs() == ImportedMessage.AS_SENT
                            ? message.headers().dueMs()
                            : target.dueMs());
        }
        effects.messageRelocated(previousNumber, false, queues, histories, duesMs, stored);
    }

    /** Writes what follows the messages: schedules, XA branches, and the progress of subscriptions and clients. */
    public void finish() {
        if (isNew && exported.hasFineProgress()) {
            // Later messages must exceed that progress, even if no imported one has a fine number.
            state.numbers().refine();
            effects.numbersGiven(state.numbers().last(), 0);
        }
        state.numbers().advanceTo(nowMs);
        definitions.writeSchedules(exported, nowMs);
        branches.finish(exported);
        definitions.writeProgress(exported);
        // A replay's progress is a message number, and the clients of another broker do not resume at this one.
        if (isNew) {
            definitions.writeClients(exported);
        }
        // Last, so that clients reject a shard whose import was interrupted.
        if (becomesShard(exported)) {
            ShardMapRecordEncoder.write(
                    effects, exported.shard().shard(), exported.shard().map(), 0, 0);
        }
    }

    /** Waits until all added messages are durable. */
    public void sync() throws IOException {
        writer.sync();
        durableCount = appendedCount;
    }

    /** Whether all added messages are durable. */
    public boolean isDurable() {
        return durableCount == appendedCount;
    }

    /** How many of the messages that were added are durable. */
    public long durableCount() {
        return durableCount;
    }

    /** How many messages could not keep their number, and so their arrival time. */
    public long renumberedCount() {
        return renumberedCount;
    }

    /** Syncs the added messages and releases the journal. */
    @Override
    public void close() {
        offline.close();
        writer.close();
        durableCount = appendedCount;
    }
}
