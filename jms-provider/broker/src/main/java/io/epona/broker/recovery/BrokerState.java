package io.epona.broker.recovery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.broker.destination.delivery.MessageAppender;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.RedeliveryFlags;
import io.epona.broker.destination.delivery.RelocationOrigins;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.BrokerIdentity;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment.SegmentReferences;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * The broker's state apart from clients. It is stored in the journal and rebuilt by recovery. Only wiring, recovery and
 * offline tools use this record; other classes take the parts that they need.
 */
public record BrokerState(
        JournalEffectWriter effects,
        JournalReferenceCounts references,
        InMemoryMessageStore memory,
        ExternalBodyStore bodies,
        PendingCorruptionReports corruption,
        RelocationOrigins origins,
        RedeliveryFlags flags,
        MessageNumberSequence numbers,
        MessageAges ages,
        DuplicateSendDetector duplicateDetector,
        DestinationRegistry destinations,
        SentMessageRouter router,
        LargeTransactionStore large,
        XaBranchStore branches,
        CronScheduleRegistry schedules,
        MessageHistoryMetadata history,
        ExpectedJournalStart logStart,
        SiteStore site,
        BrokerIdentity identity) {
    /**
     * Creates an empty state.
     *
     * @param onWork called when a queue may have messages to deliver
     * @param deadlines the timers for messages
     */
    public static BrokerState empty(
            CoreSettings settings,
            DestinationPolicyResolver policies,
            DeadlineHeap<QueueEntryChunk> deadlines,
            Consumer<MessageQueue> onWork,
            EpochClock clock) {
        JournalEffectWriter effects = new JournalEffectWriter(settings.durability());
        SendDestinationRegistry sendDestinations = new SendDestinationRegistry(policies, clock);
        MessageNumberSequence numbers =
                new MessageNumberSequence(clock, sendDestinations.ages(), effects, settings.isDurable());
        ExternalBodyStore bodies = new ExternalBodyStore(effects, numbers::last);
        InMemoryMessageStore memory = new InMemoryMessageStore(settings.limits().memory(), bodies);
        JournalReferenceCounts references = new JournalReferenceCounts();
        boolean isAutoCreated = settings.destinations().isAutoCreated();
        DestinationRegistry destinations = new DestinationRegistry(
                effects,
                onWork,
                deadlines,
                new QueueMemory(settings.queueMemory()),
                policies,
                sendDestinations,
                isAutoCreated);
        destinations.shards().setRequired(settings.isShardRequired());
        destinations.shards().changes().open(effects, clock);
        destinations.duplicateIds().setLimit(settings.duplicateIdLimit());
        DuplicateSendDetector duplicateDetector =
                new DuplicateSendDetector(settings.xa().producerRetentionMs(), settings.rejectionLimit());
        HistoryGaps gaps = new HistoryGaps(duplicateDetector, effects);

        MessageAppender appender =
                new MessageAppender(effects, memory, bodies, references, gaps, numbers, settings.isDurable());
        SentMessageRouter router = new SentMessageRouter(destinations, effects, appender, references, gaps, numbers);
        MessageHistoryMetadata history = new MessageHistoryMetadata(effects, gaps, numbers::last, settings.isDurable());
        LargeTransactionStore large =
                new LargeTransactionStore(effects, references, bodies, history, destinations.queueMemory());
        return new BrokerState(
                effects,
                references,
                memory,
                bodies,
                new PendingCorruptionReports(),
                new RelocationOrigins(),
                new RedeliveryFlags(effects, numbers, destinations, clock),
                numbers,
                sendDestinations.ages(),
                duplicateDetector,
                destinations,
                router,
                large,
                new XaBranchStore(settings, memory, large, router.lookup(), clock),
                new CronScheduleRegistry(),
                history,
                new ExpectedJournalStart(),
                new SiteStore(),
                new BrokerIdentity());
    }

    /**
     * Called after recovery: retains the records that the state refers to, and directs further changes to the journal.
     */
    public void open(Journal journal) {
        effects.open(journal);
        history.open(journal);
        history.segments().setDroppedElsewhere(history.gaps().lastDroppedByLeaders());
        bodies.open(journal);
        if (destinations.queueMemory().isPaged()) {
            destinations.queueMemory().pager().open(journal.reads());
        }
        retainAll(journal);
    }

    public SiteState siteState() {
        return site.state();
    }

    /** The schema version of the effects that may be written. */
    public EffectsSchemaVersions versions() {
        return effects.versions();
    }

    /** The broker's place among the shards. */
    public ShardMembership shards() {
        return destinations.shards();
    }

    /** Creates a reader of the messages in the queues. */
    public QueuedMessageReader newReader(Journal journal) {
        return new QueuedMessageReader(journal, memory, bodies, corruption);
    }

    /** Counts the references of the recovered messages to the log. */
    public void retainAll(SegmentReferences log) {
        references.open(log);
        destinations.durableQueues().forEach(references::retainAll);
        large.retainAll();
    }

    /** The parts that compaction must rewrite before it drops a segment, in dependency order. */
    public List<JournaledState> journaledParts() {
        return List.of(
                effects.versions(),
                site,
                identity,
                destinations.shards(),
                destinations.shards().changes(),
                destinations.shards().task(),
                destinations.shards().outgoing(),
                destinations.shards().incoming(),
                destinations.records(),
                destinations.duplicateIds(),
                flags.bounds(),
                flags.flagged(),
                duplicateDetector,
                bodies,
                large,
                branches,
                schedules,
                history,
                history.archive());
    }
}
