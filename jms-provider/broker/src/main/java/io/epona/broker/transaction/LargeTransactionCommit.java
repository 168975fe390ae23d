package io.epona.broker.transaction;

import io.epona.broker.delivery.SentMessageRouter;
import io.epona.broker.destination.DestinationAuthorizer;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.queue.MessageGroupKey;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueEntryAttributes;
import io.epona.broker.queue.QueueEntryChunk;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.broker.store.LargeTransactionRecordEncoder;
import io.epona.broker.transaction.LargeTransaction.DestinationSends;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Commits a large transaction: numbers its messages and adds them to their queues, which deliver them once the commit
 * is durable.
 */
final class LargeTransactionCommit {
    private final TransactionDependencies space;
    private final LargeTransaction transaction;
    /** Null if the sender is no longer known. */
    private final SendingConnectionIdentity sender;

    private final Route[] routes;
    private final List<MessageQueue> room = new ArrayList<>();
    /** Messages that a selector keeps out of a queue. */
    private final Map<MessageQueue, LongArrayList> excluded = new LinkedHashMap<>();

    private record Route(SendDestination target, List<MessageQueue> queues) {}

    /** Resolves the targets. This may create destinations, so no record group may be open. */
    LargeTransactionCommit(
            TransactionDependencies space, LargeTransaction transaction, SendingConnectionIdentity sender) {
        assert !space.stores().effects().isGroupOpen();
        this.space = space;
        this.transaction = transaction;
        this.sender = sender;
        this.routes = new Route[transaction.parts().size()];
        for (DestinationSends part : transaction.parts()) {
            routes[part.ordinal()] = route(part);
        }
    }

    /** Commits, within a record group that the caller ends. */
    void run() {
        IntArrayList pairs = new IntArrayList();
        IntArrayList destinations = new IntArrayList();
        for (DestinationSends part : transaction.parts()) {
            SendDestination target = routes[part.ordinal()].target();
            if (target != null) {
                space.publisher().onPublished(target, part.messages().messageCount());
                destinations.addInt(target.number());
            }
            for (MessageQueue queue : routes[part.ordinal()].queues()) {
                if (queue.isDurable() && part.destination() != 0) {
                    pairs.addInt(part.destination());
                    pairs.addInt(queue.number());
                }
            }
        }
        long shift = space.publisher().takeNumber();
        space.publisher().resumeAfter(shift + transaction.lastOrdinal());
        new LargeTransactionRecordEncoder(space.stores().effects())
                .committed(transaction.number(), shift, pairs, false);
        long position = space.stores().effects().lastPosition();
        LargeTransactionIterator walk = new LargeTransactionIterator(transaction.parts());
        while (walk.next()) {
            move(walk, shift);
        }
        excluded.forEach((queue, numbers) -> space.stores().effects().messagesRemoved(queue.number(), numbers, false));
        for (Route route : routes) {
            route.queues().forEach(queue -> queue.withhold(shift + 1, position));
        }
        space.large().end(transaction, shift, position, destinations);
    }

    private Route route(DestinationSends part) {
        SendDestination target = part.target();
        try {
            if (target == null || target.isDeleted()) {
                StoredMessage first = firstIntact(part);
                if (first == null) {
                    return new Route(null, List.of());
                }
                target = space.publisher().route(first, null, DestinationAuthorizer.BROKER);
            }
            // Unfiltered: selectors are evaluated per message.
            return new Route(target, List.copyOf(target.queues()));
        } catch (RequestRejectedException e) {
            // The send was accepted earlier, so its destination has since been forbidden or deleted.
            space.publisher().logRejection("large transaction", e);
            return new Route(null, List.of());
        }
    }

    /** Returns null if all messages are corrupt and the destination is unknown; they are then quarantined. */
    private StoredMessage firstIntact(DestinationSends part) {
        for (LargeTransactionIterator walk = new LargeTransactionIterator(List.of(part)); walk.next(); ) {
            StoredMessage message = space.reader().pending(walk.chunk(), walk.index());
            if (message != null) {
                return message;
            }
        }
        part.messages().forEach(space.reader()::quarantinePending);
        return null;
    }

    private void move(LargeTransactionIterator walk, long shift) {
        QueueEntryChunk chunk = walk.chunk();
        int index = walk.index();
        long number = shift + chunk.number(index);
        Route route = routes[walk.part().ordinal()];
        List<MessageQueue> queues = route.queues();
        if (route.target() != null && route.target().isSelective()) {
            StoredMessage message = space.reader().pending(chunk, index);
            // Selectors cannot evaluate a corrupt message, so every queue receives and quarantines it.
            queues = message == null ? queues : route.target().selected(message, sender, room);
            exclude(route.queues(), queues, number);
        }
        space.stores().references().release(chunk, index);
        boolean isSpilled =
                QueueEntryAttributes.isSpilled(chunk.traits(index)) || !SentMessageRouter.hasDurableQueue(queues);
        int traits = QueueEntryAttributes.of(queues.size(), isSpilled, 0);
        long group = MessageGroupKey.asSent(chunk.group(index));
        for (int i = 0; i < queues.size(); i++) {
            space.stores()
                    .references()
                    .retain(chunk.position(index), QueueEntryAttributes.share(chunk.length(index), traits));
            queues.get(i)
                    .add(
                            number,
                            chunk.position(index),
                            chunk.length(index),
                            walk.priority(),
                            chunk.expirationMs(index),
                            chunk.dueMs(index),
                            traits);
            if (group != MessageGroupKey.NONE) {
                queues.get(i).setLastGroup(walk.priority(), group);
            }
        }
    }

    private void exclude(List<MessageQueue> queues, List<MessageQueue> admitting, long number) {
        for (MessageQueue queue : queues) {
            if (queue.isDurable() && !admitting.contains(queue)) {
                excluded.computeIfAbsent(queue, key -> new LongArrayList()).addLong(number);
            }
        }
    }
}
