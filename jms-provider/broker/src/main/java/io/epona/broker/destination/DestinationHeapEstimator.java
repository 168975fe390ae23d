package io.epona.broker.destination;

import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueHeapEstimator;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.memory.HeapBudget.Tally;

/** Counts queues, topics, subscriptions and their backlogs against the heap budget. Event loop only. */
public final class DestinationHeapEstimator {
    private DestinationHeapEstimator() {}

    /** Temporary destinations and non-durable subscriptions are charged as client state; their backlogs are not. */
    public static void count(DestinationRegistry destinations, Tally tally) {
        tally.add(destinations.policies().heapBytes());
        destinations.policies().routes().all().forEach(route -> tally.add(route.estimatedSize()));
        for (MessageQueue queue : destinations.queues()) {
            tally.add(ObjectSizeEstimates.ofDestination(queue.name()));
            countBacklog(queue, tally);
        }
        for (Topic topic : destinations.topics()) {
            tally.add(ObjectSizeEstimates.ofDestination(topic.name()));
            countSubscriptions(topic, tally);
        }
        destinations.temporaries().forEach(temporary -> {
            tally.addClient(ObjectSizeEstimates.ofDestination(temporary.name()));
            if (temporary.isQueue()) {
                countBacklog(temporary.queue(), tally);
            } else {
                countSubscriptions(temporary.topic(), tally);
            }
        });
    }

    private static void countSubscriptions(Topic topic, Tally tally) {
        tally.add(topic.own().indexBytes());
        for (MessageQueue subscription : topic.ownSubscriptions()) {
            QueueName name = subscription.fullName();
            SubscriptionFilter filter = topic.own().filterOf(subscription);
            long bytes = ObjectSizeEstimates.ofDestination(name.subscription())
                    + ObjectSizeEstimates.ofName(name.clientId())
                    + MessageSelector.heapBytesOf(filter.selector());
            if (subscription.isDurable()) {
                tally.add(bytes);
            } else {
                tally.addClient(bytes);
            }
            countBacklog(subscription, tally);
        }
    }

    private static void countBacklog(MessageQueue queue, Tally tally) {
        QueueHeapEstimator.count(queue, tally::add);
        tally.addGroups(QueueHeapEstimator.groupBytes(queue));
        BacklogIndex index = BacklogIndex.of(queue);
        if (index != null) {
            index.count(tally);
        }
    }
}
