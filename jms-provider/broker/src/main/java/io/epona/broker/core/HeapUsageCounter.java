package io.epona.broker.core;

import io.epona.broker.destination.DestinationHeapEstimator;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.broker.transaction.xa.XaBranchStore;

/**
 * Counts everything that is charged to the heap budget. Delivery traces and XA outcomes have their own bounds. Event
 * loop only.
 */
record HeapUsageCounter(
        DestinationRegistry destinations,
        ExternalBodyStore bodies,
        DuplicateSendDetector duplicateDetector,
        LargeTransactionStore large,
        XaBranchStore branches,
        CronScheduleRegistry schedules,
        ConnectionRegistry connections)
        implements HeapBudget.Census {
    @Override
    public void count(HeapBudget.Tally tally) {
        DestinationHeapEstimator.count(destinations, tally);
        connections.count(tally);
        large.count(tally);
        tally.add(bodies.heapBytes());
        destinations.duplicateIds().count(tally);
        branches.count(tally);
        schedules.all().forEach(schedule -> tally.add(schedule.heapBytes()));
        tally.addClient(duplicateDetector.heapBytes());
    }
}
