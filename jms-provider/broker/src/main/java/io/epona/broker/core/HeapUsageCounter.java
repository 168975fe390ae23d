package io.epona.broker.core;

import io.epona.broker.destination.DestinationHeapEstimator;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.storage.memory.HeapBudget;

/**
 * Counts everything that is charged to the heap budget. Delivery traces and XA outcomes have their own bounds. Event
 * loop only.
 */
record HeapUsageCounter(BrokerState state, ConnectionRegistry connections) implements HeapBudget.Census {
    @Override
    public void count(HeapBudget.Tally tally) {
        DestinationHeapEstimator.count(state.destinations(), tally);
        connections.count(tally);
        state.large().count(tally);
        tally.add(state.bodies().heapBytes());
        state.destinations().duplicateIds().count(tally);
        state.branches().count(tally);
        state.schedules().all().forEach(schedule -> tally.add(schedule.heapBytes()));
        tally.addClient(state.duplicateDetector().heapBytes());
    }
}
