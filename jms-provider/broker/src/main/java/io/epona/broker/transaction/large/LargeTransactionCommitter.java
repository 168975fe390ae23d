package io.epona.broker.transaction.large;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.DuplicateFilter;
import io.epona.broker.destination.delivery.MessageAppender;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Commits large transactions: numbers their messages and adds them to their queues, which deliver them once the commit
 * is durable.
 */
public final class LargeTransactionCommitter {
    private final LargeTransactionStore store;
    private final SentMessageRouter router;
    private final QueuedMessageReader reader;
    private final JournalEffectWriter effects;
    private final JournalReferenceCounts references;
    private final Map<LargeTransaction, LargeTransactionScan> preloads = new WeakHashMap<>();

    /** @param sendDestination null if the messages go nowhere */
    private record Route(SendDestination sendDestination) {
        /** Unfiltered: selectors are evaluated per message. */
        List<MessageQueue> queues() {
            return sendDestination == null ? List.of() : sendDestination.queues();
        }

        /** A topic without any is not searched, since it may have very many other subscriptions. */
        List<MessageQueue> durableQueues() {
            boolean mayHaveAny = sendDestination != null
                    && (sendDestination.isQueue() || sendDestination.durableSubscriptionCount() > 0);
            return mayHaveAny
                    ? queues().stream().filter(MessageQueue::isDurable).toList()
                    : List.of();
        }
    }

    public LargeTransactionCommitter(
            LargeTransactionStore store,
            SentMessageRouter router,
            QueuedMessageReader reader,
            JournalEffectWriter effects,
            JournalReferenceCounts references) {
        this.store = store;
        this.router = router;
        this.reader = reader;
        this.effects = effects;
        this.references = references;
    }

    /**
     * Has reader threads load the messages that the commit will read. A commit is one record group, so it cannot park,
     * and the read cache may be too small for it. It then finds the messages in the operating system's page cache.
     *
     * @param isCopied whether all messages will be read, to become dead letters
     * @return the gate that the commit should wait for, or null
     */
    public DestinationSendGate preload(LargeTransaction transaction, boolean isCopied) {
        List<DestinationSends> parts = transaction.parts().stream()
                .filter(sends -> isCopied || isReadByCommit(transaction, sends))
                .toList();
        LargeTransactionScan scan = preloads.computeIfAbsent(transaction, _ -> new LargeTransactionScan());
        return LargeTransactionScan.gateFor(() -> scan.step(parts, reader, (_, _) -> {}), reader);
    }

    private static boolean isReadByCommit(LargeTransaction transaction, DestinationSends sends) {
        SendDestination destination = sends.sendDestination();
        return destination == null
                || destination.isDeleted()
                || transaction.needsSelection(sends, destination)
                || transaction.mayHaveDuplicateIds(sends, destination.duplicateDetection());
    }

    /**
     * Resolves a transaction's targets. This may create destinations, so no record group may be open.
     *
     * @param sender null if it is no longer known
     * @return commits the transaction, within the caller's record group
     */
    public Runnable prepare(LargeTransaction transaction, SendingConnectionIdentity sender) {
        effects.requireNoGroup();
        Route[] routes = new Route[transaction.parts().size()];
        for (DestinationSends sends : transaction.parts()) {
            routes[sends.ordinal()] = route(sends);
        }
        return () -> commit(transaction, sender, routes);
    }

    private void commit(LargeTransaction transaction, SendingConnectionIdentity sender, Route[] routes) {
        effects.requireGroup();
        IntArrayList pairs = new IntArrayList();
        IntArrayList destinations = new IntArrayList();
        for (DestinationSends sends : transaction.parts()) {
            SendDestination sendDestination = routes[sends.ordinal()].sendDestination();
            if (sendDestination != null) {
                router.appender().onPublished(sendDestination, sends.messages().messageCount());
                destinations.addInt(sendDestination.number());
            }
            for (MessageQueue queue : routes[sends.ordinal()].durableQueues()) {
                if (sends.destination() != 0) {
                    pairs.addInt(sends.destination());
                    pairs.addInt(queue.number());
                }
            }
        }
        long shift = router.numbers().take();
        router.numbers().resumeAfter(shift + transaction.lastOrdinal());
        new LargeTransactionRecordEncoder(effects).committed(transaction.number(), shift, pairs);
        long position = effects.lastPosition();
        LongHashSet duplicates = dropDuplicates(transaction, routes, shift);
        // The messages that a selector or their id keeps out of a queue.
        Map<MessageQueue, LongArrayList> excluded = new LinkedHashMap<>();
        Set<MessageQueue> selecting = new HashSet<>();
        List<MessageQueue> scratch = new ArrayList<>();
        LargeTransactionIterator iterator = new LargeTransactionIterator(transaction.parts());
        while (iterator.next()) {
            Route route = routes[iterator.sends().ordinal()];
            long number = shift + iterator.chunk().number(iterator.index());
            List<MessageQueue> queues = route.queues();
            if (duplicates.contains(number)) {
                queues = List.of();
                exclude(route, queues, number, excluded);
            } else if (route.sendDestination() != null
                    && transaction.needsSelection(iterator.sends(), route.sendDestination())) {
                StoredMessage message = reader.pending(iterator.chunk(), iterator.index());
                // Selectors cannot evaluate a corrupt message, so every queue receives and quarantines it.
                queues = message == null ? queues : route.sendDestination().selected(message, sender, scratch);
                exclude(route, queues, number, excluded);
                selecting.addAll(queues);
            }
            if (route.sendDestination() != null) {
                report(route.sendDestination(), number, iterator);
            }
            move(iterator, number, queues);
        }
        excluded.forEach((queue, numbers) -> effects.messagesRemoved(queue.number(), numbers));
        selecting.forEach(queue -> queue.withhold(shift + 1, position));
        for (Route route : routes) {
            if (route.sendDestination() != null && !route.sendDestination().isSelective()) {
                route.queues().forEach(queue -> queue.withhold(shift + 1, position));
            }
        }
        store.end(transaction, shift, position, destinations);
    }

    private void report(SendDestination destination, long number, LargeTransactionIterator message) {
        destination.onQueued(number, number);
        if (!QueueEntryAttributes.isSpilled(message.chunk().traits(message.index()))) {
            router.appender().onJournaled(destination, number, message.chunk().length(message.index()));
        }
    }

    /** Adds the ids of the messages to their windows, and returns the numbers of the duplicates. */
    private LongHashSet dropDuplicates(LargeTransaction transaction, Route[] routes, long shift) {
        DuplicateFilter filter = router.duplicates();
        LongHashSet duplicates = new LongHashSet();
        BitSet checked = partsToCheck(transaction, routes);
        if (checked.isEmpty()) {
            return duplicates;
        }
        LongArrayList persistent = new LongArrayList();
        Set<SendDestination> withIds = new LinkedHashSet<>();
        filter.begin();
        // In send order, in which the routed copies of a message follow it.
        for (LargeTransactionIterator each = new LargeTransactionIterator(transaction.parts()); each.next(); ) {
            SendDestination destination = routes[each.sends().ordinal()].sendDestination();
            boolean isRead = destination != null && (checked.get(each.sends().ordinal()) || filter.mayDropCopy());
            StoredMessage message = isRead ? reader.pending(each.chunk(), each.index()) : null;
            if (message != null && isDuplicate(destination, message, withIds)) {
                long number = shift + each.chunk().number(each.index());
                duplicates.add(number);
                if (!QueueEntryAttributes.isSpilled(each.chunk().traits(each.index()))) {
                    persistent.addLong(number);
                }
            }
        }
        withIds.forEach(destination -> filter.record(destination));
        store.cancel(persistent);
        return duplicates;
    }

    /** The ordinals of the parts whose messages may have ids. */
    private BitSet partsToCheck(LargeTransaction transaction, Route[] routes) {
        BitSet checked = new BitSet();
        for (DestinationSends sends : transaction.parts()) {
            SendDestination destination = routes[sends.ordinal()].sendDestination();
            checked.set(
                    sends.ordinal(),
                    destination != null && transaction.mayHaveDuplicateIds(sends, destination.duplicateDetection()));
        }
        return checked;
    }

    /** @param withIds receives the destination if its window must be journaled */
    private boolean isDuplicate(SendDestination destination, StoredMessage message, Set<SendDestination> withIds) {
        DuplicateFilter filter = router.duplicates();
        if (filter.dropsCopy(destination, message)) {
            return true;
        }
        String id = filter.idOf(destination, message);
        if (id == null) {
            return false;
        }
        withIds.add(destination);
        return !filter.add(destination, id, message);
    }

    private Route route(DestinationSends sends) {
        SendDestination sendDestination = sends.sendDestination();
        try {
            if (sendDestination == null || sendDestination.isDeleted()) {
                StoredMessage first = firstIntact(sends);
                if (first == null) {
                    return new Route(null);
                }
                sendDestination = router.lookup().resolve(first);
            }
            return new Route(sendDestination);
        } catch (RequestRejectedException e) {
            // The send was accepted earlier, so its destination has since been forbidden or deleted.
            router.logRejection("large transaction", e);
            return new Route(null);
        }
    }

    /** Returns null if all messages are corrupt and the destination is unknown; they are then quarantined. */
    private StoredMessage firstIntact(DestinationSends sends) {
        for (LargeTransactionIterator iterator = new LargeTransactionIterator(List.of(sends)); iterator.next(); ) {
            StoredMessage message = reader.pending(iterator.chunk(), iterator.index());
            if (message != null) {
                return message;
            }
        }
        sends.messages().entries().forEach(reader::quarantinePending);
        return null;
    }

    private void move(LargeTransactionIterator iterator, long number, List<MessageQueue> queues) {
        QueueEntryChunk chunk = iterator.chunk();
        int index = iterator.index();
        references.release(chunk, index);
        boolean isSpilled =
                QueueEntryAttributes.isSpilled(chunk.traits(index)) || !MessageAppender.hasDurableQueue(queues);
        int traits = QueueEntryAttributes.of(queues.size(), isSpilled, 0);
        long group = MessageGroupKey.asSent(chunk.group(index));
        for (int i = 0; i < queues.size(); i++) {
            references.retain(chunk.position(index), QueueEntryAttributes.share(chunk.length(index), traits));
            queues.get(i)
                    .add(
                            number,
                            chunk.position(index),
                            chunk.length(index),
                            iterator.priority(),
                            chunk.expirationMs(index),
                            chunk.dueMs(index),
                            traits);
            if (group != MessageGroupKey.NONE) {
                queues.get(i).setLastGroup(iterator.priority(), group);
            }
        }
    }

    private static void exclude(
            Route route, List<MessageQueue> admitting, long number, Map<MessageQueue, LongArrayList> excluded) {
        Set<MessageQueue> admitted = new HashSet<>(admitting);
        for (MessageQueue queue : route.durableQueues()) {
            if (!admitted.contains(queue)) {
                excluded.computeIfAbsent(queue, _ -> new LongArrayList()).addLong(number);
            }
        }
    }
}
