package io.epona.broker.transaction;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Target;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryGroup;
import io.epona.broker.queue.EntryTraits;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.PendingEffects;
import io.epona.broker.transaction.LargeTransaction.Part;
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
final class LargeCommit {
    private final TransactionSpace space;
    private final LargeTransaction transaction;
    /** Null if the sender is no longer known. */
    private final Sender sender;

    private final Route[] routes;
    private final List<MessageQueue> room = new ArrayList<>();
    /** Messages that a selector keeps out of a queue. */
    private final Map<MessageQueue, LongArrayList> excluded = new LinkedHashMap<>();

    private record Route(Target target, List<MessageQueue> queues) {}

    /** Resolves the targets. This may create destinations, so no record group may be open. */
    LargeCommit(TransactionSpace space, LargeTransaction transaction, Sender sender) {
        assert !space.stores().effects().isGroupOpen();
        this.space = space;
        this.transaction = transaction;
        this.sender = sender;
        this.routes = new Route[transaction.parts().size()];
        for (Part part : transaction.parts()) {
            routes[part.ordinal()] = route(part);
        }
    }

    /** Commits, within a record group that the caller ends. */
    void run() {
        IntArrayList pairs = new IntArrayList();
        IntArrayList destinations = new IntArrayList();
        for (Part part : transaction.parts()) {
            Target target = routes[part.ordinal()].target();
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
        space.publisher().resumeAfter(shift + transaction.lastPlace());
        new PendingEffects(space.stores().effects()).committed(transaction.number(), shift, pairs, false);
        long position = space.stores().effects().lastPosition();
        PendingWalk walk = new PendingWalk(transaction.parts());
        while (walk.next()) {
            move(walk, shift);
        }
        excluded.forEach((queue, numbers) -> space.stores().effects().messagesRemoved(queue.number(), numbers, false));
        for (Route route : routes) {
            route.queues().forEach(queue -> queue.withhold(shift + 1, position));
        }
        space.large().end(transaction, shift, position, destinations);
    }

    private Route route(Part part) {
        Target target = part.target();
        try {
            if (target == null || target.isGone()) {
                StoredMessage first = firstIntact(part);
                if (first == null) {
                    return new Route(null, List.of());
                }
                target = space.publisher().route(first, null, Requester.BROKER);
            }
            // Unfiltered: selectors are evaluated per message.
            return new Route(target, List.copyOf(target.queues()));
        } catch (RefusedException e) {
            // The send was accepted earlier, so its destination has since been forbidden or deleted.
            space.publisher().logRefusal("large transaction", e);
            return new Route(null, List.of());
        }
    }

    /** Returns null if all messages are corrupt and the destination is unknown; they are then quarantined. */
    private StoredMessage firstIntact(Part part) {
        for (PendingWalk walk = new PendingWalk(List.of(part)); walk.next(); ) {
            StoredMessage message = space.reader().pending(walk.chunk(), walk.index());
            if (message != null) {
                return message;
            }
        }
        part.messages().forEach(space.reader()::quarantinePending);
        return null;
    }

    private void move(PendingWalk walk, long shift) {
        EntryChunk chunk = walk.chunk();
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
        boolean isSpilled = EntryTraits.isSpilled(chunk.traits(index)) || !Publisher.hasDurableQueue(queues);
        int traits = EntryTraits.of(queues.size(), isSpilled, 0);
        long group = EntryGroup.asSent(chunk.group(index));
        for (int i = 0; i < queues.size(); i++) {
            space.stores().references().retain(chunk.position(index), EntryTraits.share(chunk.length(index), traits));
            queues.get(i)
                    .add(
                            number,
                            chunk.position(index),
                            chunk.length(index),
                            walk.priority(),
                            chunk.expirationMs(index),
                            chunk.dueMs(index),
                            traits);
            if (group != EntryGroup.NONE) {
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
