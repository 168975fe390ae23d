package io.epona.tools.transfer;

import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.history.catchup.SubscriptionCatchUpProgress;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.security.quota.QuotaAccounts;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.transaction.xa.XaOutcomeTable;
import io.epona.protocol.BranchXid;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Everything in an export but the messages: definitions, XA branches, and the progress of clients and of the broker.
 */
public final class ExportedBrokerState {
    /** The field that gives the kind of an entry. Messages do not have it. */
    public static final String RECORD = "record";

    private final BrokerDefinitions definitions;
    private final Map<BranchXid, ExportedXaBranch> branches = new LinkedHashMap<>();
    private final List<ExportedXaOutcome> outcomes = new ArrayList<>();
    private final Map<String, Long> firedUntilMs = new TreeMap<>();
    private final List<CatchUp> catchUps = new ArrayList<>();
    private final List<ExportedProducer> producers = new ArrayList<>();
    private final List<AttachedConsumer> consumers = new ArrayList<>();
    private final Map<BrokerDefinition, String> creators = new HashMap<>();
    private ExportedShard shard;

    /** How far a subscription has read its topic's history, as a message number. */
    public record CatchUp(QueueReference subscription, SubscriptionCatchUpProgress progress, long number) {
        private record Columns(@Inline QueueReference.Columns subscription, String progress, long number)
                implements Row {}

        Row row() {
            return new Columns(subscription.row(), progress.name(), number);
        }
    }

    /** A connection that may have unacknowledged messages of a queue, and may resume. */
    public record AttachedConsumer(ConnectionId connection, QueueReference queue) {
        private record Columns(@Inline QueueReference.Columns queue, String connection) implements Row {}

        Row row() {
            return new Columns(queue.row(), connection.toString());
        }
    }

    private record ScheduleProgress(String name, long firedUntil) implements Row {}

    private record Created(@Inline Row definition, String creator) implements Row {}

    /** A line of an export that is not a message. */
    public record Entry(@Column(RECORD) String kind, @Inline Row fields) implements Row {}

    /** Creates an empty state. */
    public ExportedBrokerState() {
        definitions = new BrokerDefinitions();
    }

    /** Takes what belongs to the selected destinations from a recovered broker, except for XA and clients. */
    ExportedBrokerState(BrokerState state, Predicate<DestinationUri> isSelected) {
        definitions = BrokerDefinitions.of(state, isSelected);
        addCreators(state.destinations());
        for (String name : definitions.schedules().keySet()) {
            long number = state.schedules().find(name).number();
            firedUntilMs.put(name, state.duplicateDetector().lastSequence(number));
        }
        for (SubscriptionKey key : definitions.subscriptions().keySet()) {
            MessageQueue queue = state.destinations().subscription(key).queue();
            for (SubscriptionCatchUpProgress progress : SubscriptionCatchUpProgress.values()) {
                long number = state.duplicateDetector().lastSequence(progress.producerOf(queue));
                if (number != 0) {
                    catchUps.add(new CatchUp(QueueReference.of(queue), progress, number));
                }
            }
        }
    }

    private void addCreators(DestinationRegistry registry) {
        for (DestinationDefinition destination : definitions.destinations().values()) {
            String name = destination.uri().name();
            int number = destination.uri().isQueue()
                    ? registry.findQueue(name).number()
                    : registry.findTopic(name).number();
            setCreator(destination, registry.creators().of(number));
        }
        definitions
                .subscriptions()
                .forEach((key, subscription) -> setCreator(
                        subscription,
                        registry.creators()
                                .of(registry.subscription(key).queue().number())));
    }

    private void setCreator(BrokerDefinition definition, String creator) {
        if (!creator.equals(DestinationCreators.NONE)) {
            creators.put(definition, creator);
        }
    }

    private static String creator(ImportedFields fields) throws InvalidImportException {
        String creator = fields.text("creator");
        if (creator == null) {
            return DestinationCreators.NONE;
        }
        try {
            QuotaAccounts.checkName(creator);
            return creator;
        } catch (IllegalArgumentException e) {
            throw new InvalidImportException("creator is invalid: " + e.getMessage());
        }
    }

    /** Adds what lets clients and transaction managers resume. It belongs to no single destination. */
    void addClients(BrokerState state) {
        ShardMembership membership = state.destinations().shards();
        shard = membership.map() == null ? null : new ExportedShard(membership.shard(), membership.map());
        for (XaOutcomeTable.XaOutcomeEntry entry : state.branches().outcomes().recorded()) {
            outcomes.add(new ExportedXaOutcome(entry.xid(), entry.outcome(), entry.completedMs(), entry.shards()));
        }
        state.history().archive().all().forEach(state.history().gaps()::noteTruncation);
        Set<Long> ids = new TreeSet<>(state.duplicateDetector().producerIds());
        // These are exported by name, because an import assigns new numbers.
        state.schedules().all().forEach(schedule -> ids.remove(schedule.number()));
        ids.removeIf(SubscriptionCatchUpProgress::isProducer);
        // It describes the segments of a cluster's nodes, which an import does not have.
        ids.remove(HistoryGaps.DROPS_PRODUCER);
        ids.forEach(id -> addProducer(state, id));
        for (MessageQueue queue : state.destinations().durableQueues()) {
            long flaggedUpTo = state.flags().flagged().get(queue.number()).highest();
            if (flaggedUpTo > 0) {
                consumers.add(
                        new AttachedConsumer(ConnectionId.ofRedeliveryFlag(flaggedUpTo), QueueReference.of(queue)));
            }
            for (Object holder : queue.awaitedHolders().all()) {
                consumers.add(new AttachedConsumer((ConnectionId) holder, QueueReference.of(queue)));
            }
        }
    }

    /** Adds the history gaps of the selected destinations. {@link #addClients} includes those of all. */
    void addHistoryGaps(BrokerState state) {
        state.history().archive().all().forEach(state.history().gaps()::noteTruncation);
        for (DestinationUri uri : definitions.destinations().keySet()) {
            long id = HistoryGaps.producerOf(uri.isQueue(), uri.name());
            if (state.duplicateDetector().lastSequence(id) != 0) {
                addProducer(state, id);
            }
        }
    }

    private void addProducer(BrokerState state, long id) {
        producers.add(new ExportedProducer(
                id,
                state.duplicateDetector().lastSequence(id),
                state.duplicateDetector().rejections(id)));
    }

    /** Validates and adds an entry. */
    public void add(String record, ImportedFields fields) throws InvalidImportException {
        switch (record) {
            case "destination", "subscription" -> setCreator(definitions.add(record, fields), creator(fields));
            case "schedule" -> definitions.add(record, fields);
            case "branch" -> {
                ExportedXaBranch branch = ExportedXaBranch.of(fields);
                if (branches.put(branch.xid(), branch) != null) {
                    throw new InvalidImportException("branch is defined twice: xid=" + branch.xid());
                }
            }
            case "shard" -> shard = ExportedShard.of(fields);
            case "outcome" -> outcomes.add(ExportedXaOutcome.of(fields));
            case "scheduleProgress" -> firedUntilMs.put(fields.name("name"), fields.number("firedUntil", 0));
            case "catchUp" ->
                catchUps.add(new CatchUp(QueueReference.of(fields), progress(fields), fields.number("number", 0)));
            case "producer" -> producers.add(ExportedProducer.of(fields));
            case "consumer" -> consumers.add(new AttachedConsumer(fields.connectionId(), QueueReference.of(fields)));
            default -> throw new InvalidImportException("record is unknown to this version: record=" + record);
        }
    }

    private static SubscriptionCatchUpProgress progress(ImportedFields fields) throws InvalidImportException {
        String name = fields.requiredText("progress");
        try {
            return SubscriptionCatchUpProgress.valueOf(name);
        } catch (IllegalArgumentException _) {
            throw new InvalidImportException("progress is unknown: progress=" + name);
        }
    }

    /** The entries of the definitions, which precede the messages. */
    public List<Entry> definitionEntries() {
        List<Entry> entries = new ArrayList<>();
        for (String kind : BrokerDefinitions.KINDS) {
            for (BrokerDefinition definition : definitions.ofKind(kind)) {
                String creator = creators.get(definition);
                entries.add(
                        new Entry(kind, creator == null ? definition.row() : new Created(definition.row(), creator)));
            }
        }
        return entries;
    }

    /** All other entries, which follow the messages. */
    public List<Entry> progressEntries() {
        List<Entry> entries = new ArrayList<>();
        if (shard != null) {
            entries.add(new Entry("shard", shard.row()));
        }
        branches.values().forEach(branch -> entries.add(new Entry("branch", branch.row())));
        outcomes.forEach(outcome -> entries.add(new Entry("outcome", outcome.row())));
        firedUntilMs.forEach(
                (name, untilMs) -> entries.add(new Entry("scheduleProgress", new ScheduleProgress(name, untilMs))));
        catchUps.forEach(catchUp -> entries.add(new Entry("catchUp", catchUp.row())));
        producers.forEach(producer -> entries.add(new Entry("producer", producer.row())));
        consumers.forEach(consumer -> entries.add(new Entry("consumer", consumer.row())));
        return entries;
    }

    /** Null unless this is the complete export of a shard. */
    public ExportedShard shard() {
        return shard;
    }

    /** The cross-shard transactions that are prepared, or whose commit other shards may still ask for. */
    public List<BranchXid> crossShardTransactions() {
        return Stream.concat(
                        branches.values().stream()
                                .filter(each -> each.shards() != 0)
                                .map(ExportedXaBranch::xid),
                        outcomes.stream().filter(each -> each.shards() != 0).map(ExportedXaOutcome::xid))
                .toList();
    }

    public BrokerDefinitions definitions() {
        return definitions;
    }

    /** Those of the {@link #definitions} that count against a quota, with their users. */
    public Map<BrokerDefinition, String> creators() {
        return creators;
    }

    public Map<BranchXid, ExportedXaBranch> branches() {
        return branches;
    }

    public List<ExportedXaOutcome> outcomes() {
        return outcomes;
    }

    /** By schedule, the time up to which it has sent its messages. */
    public Map<String, Long> firedUntilMs() {
        return firedUntilMs;
    }

    public List<CatchUp> catchUps() {
        return catchUps;
    }

    public List<ExportedProducer> producers() {
        return producers;
    }

    public List<AttachedConsumer> consumers() {
        return consumers;
    }

    /** Whether the progress of a subscription or of an internal producer is a fine message number. */
    public boolean hasFineProgress() {
        return catchUps.stream().anyMatch(catchUp -> MessageNumbers.isFine(catchUp.number()))
                || producers.stream().anyMatch(producer -> MessageNumbers.isFine(producer.sequence()));
    }
}
