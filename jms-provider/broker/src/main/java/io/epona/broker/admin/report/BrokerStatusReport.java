package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.DequeueCounters;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueuePager;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.journal.Journal;
import io.epona.protocol.gateway.GatewayUsage;
import io.epona.protocol.report.StatusRow;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/** Reports the state of the whole broker in one row. */
final class BrokerStatusReport implements Report<StatusRow> {
    private final EffectsSchemaVersions versions;
    private final InMemoryMessageStore memory;
    private final PendingCorruptionReports corruption;
    private final XaBranchStore branches;
    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final FlowControl flow;
    private final CoreSettings settings;
    private final ConnectionRegistry connections;
    private final AccessControl access;
    private final IndexedJournal indexedJournal;
    private final Journal journal;
    private final Supplier<Optional<ClusterView>> views;
    private final EpochClock clock;
    private final long startedMs;

    BrokerStatusReport(
            DestinationRegistry destinations,
            EffectsSchemaVersions versions,
            SentMessageRouter router,
            InMemoryMessageStore memory,
            PendingCorruptionReports corruption,
            XaBranchStore branches,
            MessageRemover removal,
            DeliveryStatistics statistics,
            FlowControl flow,
            ConnectionRegistry connections,
            IndexedJournal indexedJournal,
            CoreSettings settings,
            AccessControl access,
            Supplier<Optional<ClusterView>> views,
            EpochClock clock) {
        this.versions = versions;
        this.memory = memory;
        this.corruption = corruption;
        this.branches = branches;
        this.destinations = destinations;
        this.router = router;
        this.removal = removal;
        this.statistics = statistics;
        this.flow = flow;
        this.settings = settings;
        this.access = access;
        this.connections = connections;
        this.indexedJournal = indexedJournal;
        this.journal = indexedJournal.journal();
        this.views = views;
        this.clock = clock;
        this.startedMs = clock.time();
    }

    @Override
    public void fill(ReportPageBuilder<StatusRow> page, String about, long after) {
        BrokerEventLoop.SocketUsage sockets = connections.socketUsage();
        long nowMs = clock.time();
        LongSummaryStatistics preparedMs = branches.all().stream()
                .filter(XaBranch::isPrepared)
                .mapToLong(XaBranch::preparedMs)
                .summaryStatistics();
        DequeueCounters exits = statistics.all();
        QueuePager pager = destinations.queueMemory().pager();
        page.add(new StatusRow(
                startedMs,
                nowMs,
                settings.isDurable() ? settings.durability().label() : "none",
                connections.count(),
                connections.lostCount(),
                connections.sessionCount(),
                connections.consumerCount(),
                flow.waitingCount(),
                router.appender().publishedCount(),
                exits.acknowledged(removal.removedCount()),
                exits.redelivered(),
                exits.deadLettered(),
                exits.expired(),
                preparedMs.getCount(),
                nowMs - Math.min(nowMs, preparedMs.getMin()),
                memory.used(),
                memory.limit(),
                budgets(sockets),
                storage(),
                versions.active(),
                EffectsSchemaVersions.SUPPORTED,
                journal.syncTimes().sumNs(),
                connections.failedRequestCount(),
                exits.evicted(),
                integrity(),
                access.reloadError(),
                access.users().suspectDenial(),
                indexedJournal.lastBackupMs(),
                pager == null ? 0L : pager.fileLength(),
                pager == null ? 0L : pager.readCount(),
                router.duplicates().droppedCount(),
                gateways(sockets.gateways()),
                destinations.addresses().conflictCount(),
                exits.timedOut(),
                failingJobs()));
    }

    /** A node has jobs besides those of its journal, and its view of the cluster has both. */
    private String failingJobs() {
        return views.get()
                .map(view -> view.diskOf(view.self()).failingJobs())
                .filter(failures -> !failures.isEmpty())
                .orElseGet(journal.jobs()::failures);
    }

    private StatusRow.Budgets budgets(BrokerEventLoop.SocketUsage sockets) {
        HeapBudget heap = flow.throttle().heap();
        return new StatusRow.Budgets(
                heap.used(),
                heap.limit(),
                heap.rejectionCount(),
                sockets.bufferBytes(),
                sockets.bufferBudgetBytes(),
                sockets.sockets(),
                sockets.socketBudget());
    }

    private StatusRow.Storage storage() {
        boolean isDurable = settings.isDurable();
        return new StatusRow.Storage(
                isDurable ? journal.logLength() : 0,
                isDurable ? journal.liveLength() : 0,
                isDurable ? journal.segmentLength() : 0,
                isDurable ? journal.usableSpace() : 0,
                journal.isFull());
    }

    private StatusRow.Integrity integrity() {
        MessageQueue quarantine = destinations.findQueue(DestinationSettings.QUARANTINE_QUEUE);
        return new StatusRow.Integrity(
                quarantine == null ? 0 : quarantine.messageCount(),
                corruption.damagedRecords(),
                statistics.damagedInTransit(),
                corruption.scrubbedBytes(),
                corruption.lastScrubMs());
    }

    private static StatusRow.Gateways gateways(GatewayUsage usage) {
        return new StatusRow.Gateways(
                usage.bufferBytes(),
                usage.bufferBudgetBytes(),
                usage.pausedSenders(),
                usage.pausedReceivers(),
                usage.evictions());
    }
}
