package io.epona.tools.transfer;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.tools.inspect.OfflineMessageReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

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
    private record QueueEntry(MessageQueue queue, long position, int deliveryCount, long dueMs) {}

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
                    iterator.sends().messages(),
                    chunk.position(index),
                    chunk.deliveryCount(index),
                    chunk.dueMs(index)));
            step();
        }
        return !entries.isEmpty();
    }

    public long number() {
        return number;
    }

    /** Identifies the current message in an error. */
    public String describe() {
        DestinationUri destination = source.destinationOf(entries.get(0).queue(), null);
        return (destination == null ? "" : "destination=" + destination + " ") + "number=" + number;
    }

    /**
     * Reads the current message. It has several entries if a seek has given a subscription a copy, which is marked as
     * replayed. The original comes first.
     *
     * @return an entry is empty if the message fails its checksum; null if the running broker has relocated it
     */
    public List<Map<String, Object>> read(OfflineMessageReader reader) throws IOException {
        Map<Long, Map<String, Object>> byPosition = new HashMap<>();
        Map<Map<String, Object>, List<QueueEntry>> byContent = new LinkedHashMap<>();
        for (QueueEntry entry : entries) {
            if (!byPosition.containsKey(entry.position())) {
                byPosition.put(entry.position(), reader.message(number, entry.position()));
            }
            Map<String, Object> message = byPosition.get(entry.position());
            if (message == null) {
                return null;
            }
            byContent.computeIfAbsent(message, key -> new ArrayList<>()).add(entry);
        }
        List<Map<String, Object>> exported = new ArrayList<>();
        byContent.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> propertyCount(each.getKey())))
                .forEach(each -> add(each.getKey(), each.getValue(), exported));
        return exported;
    }

    private static int propertyCount(Map<String, Object> message) {
        return message.get("properties") instanceof Map<?, ?> properties ? properties.size() : 0;
    }

    private void add(Map<String, Object> message, List<QueueEntry> holders, List<Map<String, Object>> exported) {
        if (message.isEmpty()) {
            exported.add(message);
            return;
        }
        DestinationUri sentTo = DestinationUri.parse((String) message.get("destination"));
        Map<DestinationUri, List<QueueEntry>> byDestination = new TreeMap<>();
        for (QueueEntry holder : holders) {
            DestinationUri destination = source.destinationOf(holder.queue(), sentTo);
            if (holder.queue() != history && isSelected.test(destination)) {
                byDestination
                        .computeIfAbsent(destination, key -> new ArrayList<>())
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

    private Map<String, Object> entry(
            DestinationUri destination, List<QueueEntry> holders, Map<String, Object> message) {
        Map<String, Object> entry = new LinkedHashMap<>();
        DestinationUri sentTo = DestinationUri.parse((String) message.get("destination"));
        long sentDueMs = message.containsKey("delayed") ? (Long) message.getOrDefault("deliveryTime", 0L) : 0;
        entry.put("destination", destination.toString());
        entry.put("number", number);
        if (holders.isEmpty()) {
            entry.put("consumed", true);
        } else if (destination.isQueue()) {
            putDeliveryState(entry, holders.get(0), sentDueMs);
        } else {
            entry.put("subscriptions", subscriptions(destination, sentTo, holders, sentDueMs));
        }
        long rescheduledMs = retained.rescheduledMs(number);
        if (rescheduledMs >= 0) {
            entry.put("rescheduled", rescheduledMs);
        }
        if (!destination.equals(sentTo)) {
            entry.put("jmsDestination", sentTo.toString());
        }
        message.forEach(entry::putIfAbsent);
        return entry;
    }

    private List<Map<String, Object>> subscriptions(
            DestinationUri destination, DestinationUri sentTo, List<QueueEntry> holders, long sentDueMs) {
        List<Map<String, Object>> subscriptions = new ArrayList<>();
        for (QueueEntry holder : holders) {
            DurableSubscriptionDefinition subscription = source.subscriptionOf(holder.queue(), sentTo);
            if (subscription != null) {
                Map<String, Object> fields = subscription.fields();
                fields.remove("topic", destination.toString());
                putDeliveryState(fields, holder, sentDueMs);
                subscriptions.add(fields);
            }
        }
        subscriptions.sort(Comparator.comparing((Map<String, Object> each) -> (String) each.get("clientId"))
                .thenComparing(each -> (String) each.get("name")));
        return subscriptions;
    }

    private void putDeliveryState(Map<String, Object> fields, QueueEntry holder, long sentDueMs) {
        if (holder.deliveryCount() > 0) {
            fields.put("deliveryCount", (long) holder.deliveryCount());
        }
        if (holder.dueMs() != (sentDueMs > nowMs ? sentDueMs : 0)) {
            fields.put("dueTime", holder.dueMs());
        }
    }
}
