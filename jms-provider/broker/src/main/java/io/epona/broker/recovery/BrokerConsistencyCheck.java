package io.epona.broker.recovery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.journal.JournalSegment.SegmentReferences;
import java.util.List;
import java.util.function.Consumer;

/** Feeds everything in the broker's state that holds references into a {@link ReferenceCountCheck}. */
public final class BrokerConsistencyCheck {
    private final BrokerState state;
    private final SegmentReferences journal;
    private final List<MessageQueue> unknownQueues;

    /** @param unknownQueues the queues for which recovery found messages but no creation record */
    public BrokerConsistencyCheck(BrokerState state, SegmentReferences journal, List<MessageQueue> unknownQueues) {
        this.state = state;
        this.journal = journal;
        this.unknownQueues = unknownQueues;
    }

    /**
     * Returns the discrepancies, none if the state is consistent.
     *
     * @param clients adds the references that connections hold
     */
    public List<String> run(Consumer<ReferenceCountCheck> clients) {
        ReferenceCountCheck audit = new ReferenceCountCheck(journal, state.memory());
        try {
            addDestinations(audit);
            state.branches().audit(audit);
            clients.accept(audit);
        } catch (IllegalStateException e) {
            // A stale handle throws when it is resolved, and the counts would be incomplete.
            return List.of(e.getMessage());
        }
        state.large().audit(audit);
        return audit.finish();
    }

    private void addDestinations(ReferenceCountCheck audit) {
        DestinationRegistry destinations = state.destinations();
        destinations.durableQueues().forEach(audit::addQueue);
        destinations.temporaries().forEachQueue(audit::addQueue);
        unknownQueues.forEach(audit::addUnserved);
        for (Topic topic : destinations.topics()) {
            topic.ownSubscriptions().forEach(audit::addQueue);
        }
        // Every other reference to a queue must lead to one of these.
        destinations.queues().forEach(audit::checkKnown);
        destinations.subscriptions().forEach(subscription -> audit.checkKnown(subscription.queue()));
        destinations.topics().forEach(topic -> topic.subscriptions().forEach(audit::checkKnown));
    }
}
