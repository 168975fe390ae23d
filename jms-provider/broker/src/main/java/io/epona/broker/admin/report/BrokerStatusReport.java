package io.epona.broker.admin.report;

import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DequeueCounters;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueuePager;
import io.epona.broker.recovery.BrokerState;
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
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.journal.Journal;
import io.epona.protocol.gateway.GatewayUsage;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;

/** Reports the state of the whole broker in one row. */
final class BrokerStatusReport implements Report {
    private static final List<String> COLUMNS = List.of(
            "startedMs",
            "nowMs",
            "durability",
            "connections",
            "lostConnections",
            "sessions",
            "consumers",
            "waitingProducers",
            "received",
            "acknowledged",
            "redelivered",
            "deadLettered",
            "expired",
            "preparedBranches",
            "oldestPreparedMs",
            "memoryBytes",
            "memoryLimitBytes",
            "heapBudgetUsedBytes",
            "heapBudgetBytes",
            "heapBudgetRejections",
            "socketBufferBytes",
            "socketBufferBudgetBytes",
            "sockets",
            "socketBudget",
            "journalBytes",
            "journalNeededBytes",
            "journalSegmentBytes",
            "diskFreeBytes",
            "diskFull",
            "effectsVersion",
            "supportedEffectsVersion",
            "syncNs",
            "failedRequests",
            "limited",
            "quarantined",
            "damagedRecords",
            "damagedInTransit",
            "scrubbedBytes",
            "lastScrubMs",
            "reloadError",
            "suspectDenyRule",
            "lastBackupMs",
            "queuePageBytes",
            "queuePageReads",
            "duplicatesDropped",
            "gatewayBufferBytes",
            "gatewayBufferBudgetBytes",
            "gatewayPausedSenders",
            "gatewayPausedReceivers",
            "gatewayEvictions",
            "addressConflicts");

    private final BrokerState state;
    private final DeliveryScheduler deliveries;
    private final FlowControl flow;
    private final CoreSettings settings;
    private final ConnectionRegistry connections;
    private final AccessControl access;
    private final IndexedJournal indexedJournal;
    private final Journal journal;
    private final EpochClock clock;
    private final long startedMs;

    BrokerStatusReport(
            BrokerState state,
            DeliveryScheduler deliveries,
            FlowControl flow,
            ConnectionRegistry connections,
            IndexedJournal indexedJournal,
            CoreSettings settings,
            AccessControl access,
            EpochClock clock) {
        this.state = state;
        this.deliveries = deliveries;
        this.flow = flow;
        this.settings = settings;
        this.access = access;
        this.connections = connections;
        this.indexedJournal = indexedJournal;
        this.journal = indexedJournal.journal();
        this.clock = clock;
        this.startedMs = clock.time();
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(ReportPageBuilder page, String about, long after) {
        BrokerEventLoop.SocketUsage sockets = connections.socketUsage();
        GatewayUsage gateways = sockets.gateways();
        Stream<Object> ofGateways = Stream.of(
                gateways.bufferBytes(),
                gateways.bufferBudgetBytes(),
                gateways.pausedSenders(),
                gateways.pausedReceivers(),
                gateways.evictions(),
                state.destinations().addresses().conflictCount());
        page.add(Stream.concat(Arrays.stream(coreCells(sockets)), ofGateways).toArray());
    }

    private Object[] coreCells(BrokerEventLoop.SocketUsage sockets) {
        long nowMs = clock.time();
        LongSummaryStatistics preparedMs = state.branches().all().stream()
                .filter(branch -> branch.is(XaBranch.XaBranchState.PREPARED))
                .mapToLong(XaBranch::preparedMs)
                .summaryStatistics();
        DequeueCounters exits = deliveries.statistics().all();
        InMemoryMessageStore memory = state.memory();
        boolean isDurable = settings.isDurable();
        MessageQueue quarantine = state.destinations().findQueue(DestinationSettings.QUARANTINE_QUEUE);
        PendingCorruptionReports corruption = state.corruption();
        QueuePager pager = state.destinations().queueMemory().pager();
        return new Object[] {
            startedMs,
            nowMs,
            isDurable ? settings.durability().label() : "none",
            (long) connections.count(),
            (long) connections.lostCount(),
            (long) connections.sessionCount(),
            (long) connections.consumerCount(),
            (long) flow.waitingCount(),
            state.router().publishedCount(),
            exits.acknowledged(deliveries.removal().removedCount()),
            exits.redelivered(),
            exits.deadLettered(),
            exits.expired(),
            preparedMs.getCount(),
            nowMs - Math.min(nowMs, preparedMs.getMin()),
            memory.used(),
            memory.limit(),
            flow.throttle().heap().used(),
            flow.throttle().heap().limit(),
            flow.throttle().heap().rejectionCount(),
            sockets.bufferBytes(),
            sockets.bufferBudgetBytes(),
            sockets.sockets(),
            sockets.socketBudget(),
            isDurable ? journal.logLength() : 0L,
            isDurable ? journal.liveLength() : 0L,
            isDurable ? journal.segmentLength() : 0L,
            isDurable ? journal.usableSpace() : 0L,
            journal.isFull(),
            (long) state.effects().versions().active(),
            (long) EffectsSchemaVersions.SUPPORTED,
            journal.syncTimes().sumNs(),
            connections.failedRequestCount(),
            exits.evicted(),
            quarantine == null ? 0L : quarantine.messageCount(),
            corruption.damagedRecords(),
            deliveries.statistics().damagedInTransit(),
            corruption.scrubbedBytes(),
            corruption.lastScrubMs(),
            access.reloadError(),
            access.users().suspectDenial(),
            indexedJournal.lastBackupMs(),
            pager == null ? 0L : pager.fileLength(),
            pager == null ? 0L : pager.readCount(),
            state.router().duplicates().droppedCount()
        };
    }
}
