package io.epona.broker.session;

import io.epona.broker.destination.OwnedTemporaryDestination;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.memory.HeapBudget;
import java.util.function.LongConsumer;

/** Counts a connection with its sessions and consumers against the heap budget. Event loop only. */
final class ConnectionHeapEstimator {
    private ConnectionHeapEstimator() {}

    static void count(BrokerConnection connection, HeapBudget.Tally tally) {
        LongConsumer add = connection.isGateway() ? tally::addGateway : tally::addClient;
        add.accept(ObjectSizeEstimates.CONNECTION
                + ObjectSizeEstimates.ofName(connection.clientId())
                + connection.browseBytes()
                + (long) ObjectSizeEstimates.SESSION
                        * (connection.sessions().size() + connection.permits().count()));
        for (BrokerConsumer consumer : connection.consumers().all()) {
            // Of a subscription's selector, a consumer keeps only the text.
            boolean hasFilter = !consumer.queue().fullName().isTopic() && !consumer.isLoaded();
            add.accept(ObjectSizeEstimates.CONSUMER
                    + (hasFilter ? consumer.selectorBytes() : ObjectSizeEstimates.ofName(consumer.selector())));
        }
        if (connection.isGateway()) {
            attributeDestinations(connection, tally);
        }
    }

    /**
     * Temporary destinations and non-durable subscriptions are counted with the other destinations, which have no
     * owner.
     */
    private static void attributeDestinations(BrokerConnection connection, HeapBudget.Tally tally) {
        for (OwnedTemporaryDestination temporary : connection.temporaries()) {
            tally.attributeToGateway(ObjectSizeEstimates.ofDestination(temporary.name()));
        }
        for (BrokerConsumer consumer : connection.consumers().all()) {
            QueueName name = consumer.queue().fullName();
            if (name.isTopic() && !consumer.queue().isDurable()) {
                tally.attributeToGateway(ObjectSizeEstimates.ofDestination(name.subscription())
                        + ObjectSizeEstimates.ofName(name.clientId())
                        + consumer.selectorBytes());
            }
        }
    }
}
