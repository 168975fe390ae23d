package io.epona.tools.transfer;

import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.inspect.OfflineMessageReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the messages of a recovered journal in arrival order, as entries of an export. */
public final class ExportedMessageIterator {
    private final JournalExportSource source;
    private final RetainedMessageIndex retained;
    private final MessageQueue history;
    private final Predicate<DestinationUri> isSelected;
    private final boolean isSplitByTopic;
    private final long nowMs;
    private final LargeTransactionIterator iterator;
    private final List<QueueEntry> entries = new ArrayList<>();
    private boolean hasNext;
    private long number;

    /** The current message in one queue, or in the history. */
    private record QueueEntry(MessageQueue queue, long position, int history, long dueMs) {}

    /** The current message as some of its queues have it. */
    private record Content(ExportedMessage message, List<QueueEntry> holders) {
        int propertyCount() {
            return message.isDamaged() ? 0 : message.properties().count();
        }
    }

    /**
     * @param retained the history to include
     * @param isSplitByTopic whether a message has a separate entry for each wildcard that matches it, as in version 1
     */
    public ExportedMessageIterator(
            JournalExportSource source,
            RetainedMessageIndex retained,
            Predicate<DestinationUri> isSelected,
            boolean isSplitByTopic,
            long nowMs) {
        this.source = source;
        this.retained = retained;
        this.history = retained.messages();
        this.isSelected = isSelected;
        this.isSplitByTopic = isSplitByTopic;
        this.nowMs = nowMs;
        history.recovery().finishRecovery(nowMs);
        List<MessageQueue> queues =
                new ArrayList<>(source.state().destinations().durableQueuesSnapshot());
        queues.removeIf(queue -> !isSelected.test(QueueReference.of(queue).destination()));
        source.unnamedQueues().forEach(queue -> queue.recovery().finishRecovery(nowMs));
        queues.addAll(source.unnamedQueues());
        queues.add(history);
        // That iterator merges any queues by message number.
        iterator = new LargeTransactionIterator(queues.stream()
                .map(queue -> new LargeTransaction.DestinationSends(0, queue.number(), null, queue))
                .toList());
        step();
    }

    private void step() {
        do {
            hasNext = iterator.next();
        } while (hasNext && iterator.chunk().isGone(iterator.index()));
    }

    /** Advances to the next message, and returns false if there is none. */
    public boolean next() {
        entries.clear();
        while (hasNext && (entries.isEmpty() || iterator.chunk().number(iterator.index()) == number)) {
            QueueEntryChunk chunk = iterator.chunk();
            int index = iterator.index();
            number = chunk.number(index);
            entries.add(new QueueEntry(
                    iterator.sends().messages(), chunk.position(index), chunk.history(index), chunk.dueMs(index)));
            step();
        }
        return !entries.isEmpty();
    }

    public long number() {
        return number;
    }

    /** Treats the current message as if some queues did not have it. */
    public void omitQueues(Predicate<MessageQueue> isOmitted) {
        entries.removeIf(entry -> isOmitted.test(entry.queue()));
    }

    /** The queues that have the current message. */
    public Stream<MessageQueue> queues() {
        return entries.stream().map(QueueEntry::queue);
    }

    /** Identifies the current message in an error. */
    public String describe() {
        DestinationUri destination = source.destinationOf(entries.getFirst().queue(), null);
        return (destination == null ? "" : "destination=" + destination + " ") + "number=" + number;
    }

    /**
     * Reads the current message. It has several entries if a seek has given a subscription a copy, which is marked as
     * replayed. The original comes first.
     *
     * @return an entry is damaged if the message fails its checksum; null if the running broker has relocated it
     */
    public List<ExportedMessage> read(OfflineMessageReader reader) throws IOException {
        return read(reader, _ -> true);
    }

    /** Like {@link #read(OfflineMessageReader)}, for some of the message's queues. */
    public List<ExportedMessage> read(OfflineMessageReader reader, Predicate<MessageQueue> isIncluded)
            throws IOException {
        // A message has few distinct contents, and hashing one would read its whole body.
        List<Content> contents = new ArrayList<>(1);
        Map<Long, Content> byPosition = new HashMap<>();
        for (QueueEntry entry : entries) {
            if (!isIncluded.test(entry.queue())) {
                continue;
            }
            Content content = byPosition.get(entry.position());
            if (content == null) {
                ExportedMessage message = reader.message(number, entry.position());
                if (message == null) {
                    return null;
                }
                content = findOrAdd(contents, message);
                byPosition.put(entry.position(), content);
            }
            content.holders().add(entry);
        }
        List<ExportedMessage> exported = new ArrayList<>();
        contents.sort(Comparator.comparingInt(Content::propertyCount));
        contents.forEach(content -> add(content.message(), content.holders(), exported));
        return exported;
    }

    private static Content findOrAdd(List<Content> contents, ExportedMessage message) {
        for (Content content : contents) {
            if (content.message().equals(message)) {
                return content;
            }
        }
        contents.add(new Content(message, new ArrayList<>()));
        return contents.getLast();
    }

    private void add(ExportedMessage message, List<QueueEntry> holders, List<ExportedMessage> exported) {
        if (message.isDamaged()) {
            exported.add(message);
            return;
        }
        DestinationUri sentTo = DestinationUri.parse(message.destination());
        Map<DestinationUri, List<QueueEntry>> byDestination = new TreeMap<>();
        for (QueueEntry holder : holders) {
            DestinationUri destination = source.destinationOf(holder.queue(), sentTo);
            if (holder.queue() != history && isSelected.test(destination)) {
                byDestination
                        .computeIfAbsent(destination, _ -> new ArrayList<>())
                        .add(holder);
            }
        }
        if (byDestination.size() > 1 && !isSplitByTopic) {
            List<QueueEntry> all =
                    byDestination.values().stream().flatMap(List::stream).toList();
            exported.add(entry(sentTo, all, message));
        } else if (!byDestination.isEmpty()) {
            byDestination.forEach((destination, queues) -> exported.add(entry(destination, queues, message)));
        } else if (holders.stream().anyMatch(holder -> holder.queue() == history)) {
            exported.add(entry(sentTo, List.of(), message));
        }
    }

    private ExportedMessage entry(DestinationUri destination, List<QueueEntry> holders, ExportedMessage message) {
        DestinationUri sentTo = DestinationUri.parse(message.destination());
        long sentDueMs = message.headers().isDelayed() ? message.headers().deliveryTime() : 0;
        boolean isQueued = !holders.isEmpty();
        long rescheduledMs = retained.rescheduledMs(number);
        QueuedMessageState state = new QueuedMessageState(
                number,
                !isQueued,
                isQueued && destination.isQueue() ? delivery(holders.getFirst(), sentDueMs) : null,
                isQueued && !destination.isQueue() ? subscriptions(destination, sentTo, holders, sentDueMs) : null,
                rescheduledMs < 0 ? null : rescheduledMs,
                destination.equals(sentTo) ? null : sentTo.toString());
        return message.with(destination.toString(), state);
    }

    private List<QueuedMessageState.Subscription> subscriptions(
            DestinationUri destination, DestinationUri sentTo, List<QueueEntry> holders, long sentDueMs) {
        List<QueuedMessageState.Subscription> subscriptions = new ArrayList<>();
        for (QueueEntry holder : holders) {
            DurableSubscriptionDefinition subscription = source.subscriptionOf(holder.queue(), sentTo);
            if (subscription != null) {
                subscriptions.add(new QueuedMessageState.Subscription(
                        subscription.rowWithin(destination), delivery(holder, sentDueMs)));
            }
        }
        subscriptions.sort(QueuedMessageState.Subscription.ORDER);
        return subscriptions;
    }

    private QueuedMessageState.Delivery delivery(QueueEntry holder, long sentDueMs) {
        boolean isAsSent = holder.dueMs() == (sentDueMs > nowMs ? sentDueMs : 0);
        return new QueuedMessageState.Delivery(
                DeliveryHistory.count(holder.history()),
                DeliveryHistory.isFirstUncounted(holder.history()),
                isAsSent ? null : holder.dueMs());
    }
}
