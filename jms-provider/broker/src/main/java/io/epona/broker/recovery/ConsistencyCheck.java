package io.epona.broker.recovery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.journal.JournalSegment.SegmentReferences;
import java.util.List;
import java.util.function.Consumer;

/** Feeds everything in the broker's state that holds references into a {@link ReferenceCountCheck}. */
public final class ConsistencyCheck {
    private final BrokerState state;
    private final SegmentReferences references;
    private final List<MessageQueue> unknownQueues;

    /** @param unknownQueues the queues for which recovery found messages but no creation record */
    public ConsistencyCheck(BrokerState state, SegmentReferences references, List<MessageQueue> unknownQueues) {
        this.state = state;
        this.references = references;
        this.unknownQueues = unknownQueues;
    }

    /**
     * Returns the discrepancies, none if the state is consistent.
     *
     * @param clients adds the references that connections hold
     */
    public List<String> run(Consumer<ReferenceCountCheck> clients) {
        ReferenceCountCheck check = new ReferenceCountCheck(references, state.memory());
        try {
            addDestinations(check);
            state.branches().audit(check);
            clients.accept(check);
        } catch (IllegalStateException e) {
            // A stale handle throws when it is resolved, and the counts would be incomplete.
            return List.of(e.getMessage());
        }
        state.large().audit(check);
        check.checkShared(state.destinations().queueMemory());
        return check.finish();
    }

    private void addDestinations(ReferenceCountCheck check) {
        DestinationRegistry destinations = state.destinations();
        destinations.durableQueues().forEach(check::addQueue);
        destinations.temporaries().forEachQueue(check::addQueue);
        unknownQueues.forEach(check::addUnserved);
        for (Topic topic : destinations.topics()) {
            topic.ownSubscriptions().forEach(check::addQueue);
        }
        // Every other reference to a queue must lead to one of these.
        destinations.queues().forEach(check::checkKnown);
        destinations.subscriptions().forEach(subscription -> check.checkKnown(subscription.queue()));
        for (Topic topic : destinations.topics()) {
            topic.wildcards().stream()
                    .filter(wildcard -> destinations.topicByNumber(wildcard.number()) != wildcard)
                    .forEach(
                            wildcard -> check.report("stale reference to a deleted wildcard: name=" + wildcard.name()));
        }
    }
}
