package io.epona.tools.inspect;

import io.epona.journal.JournalRecordView;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes from a journal's effects which messages are live and in which queues. The log may start anywhere: a queue's
 * creation record may follow its messages, and a removal may name an unknown message. Uses less than 100 bytes of
 * memory per live message. Not thread-safe.
 */
public final class JournalContentSummary {
    /** A position that no record has. */
    public static final long NOWHERE = -1;

    private final Map<Long, QueueContentSummary> queues = new TreeMap<>();
    private final Map<Long, String> topics = new HashMap<>();
    private final Set<String> producers = new HashSet<>();
    private final Long2ObjectHashMap<Location> messages = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<String> deleted = new Long2ObjectHashMap<>();
    private final InDoubtXaBranchTally branches = new InDoubtXaBranchTally();
    private final LargeTransactionTally largeTransactions = new LargeTransactionTally();
    private long liveLength;
    private long spilledCount;
    private long unknownCount;

    /** The location of a message's record. */
    private static final class Location {
        private long position;
        private int length;
        private int references;
    }

    /** Applies the effects of the next record of the log, which share its size. */
    public void addAll(List<JournalEffectDescription> effects, JournalRecordView record) {
        effects.forEach(effect -> add(effect, record.position(), record.recordLength() / effects.size()));
    }

    /**
     * Applies the next effect of the log.
     *
     * @param position the position of its record
     * @param recordLength the size of its record
     */
    public void add(JournalEffectDescription effect, long position, int recordLength) {
        switch (effect.type()) {
            case "DestinationCreated" -> addDestination(effect);
            case "SubscriptionCreated" -> queue(effect.number("queue")).nameSubscription(effect);
            case "SubscriptionDeleted" -> deleteQueue(effect.number("queue"));
            case "DestinationDeleted" -> {
                if (topics.remove(effect.number("destination")) == null) {
                    deleteQueue(effect.number("destination"));
                }
            }
            case "MessageAdded", "MessageRelocated" -> addMessage(effect, position, recordLength);
            case "PendingAdded" -> {
                if (!effect.isSpilled()) {
                    largeTransactions.add(effect, position, recordLength);
                }
            }
            case "PendingCommitted" -> commit(effect);
            case "MessagesRemoved" -> removeMessages(effect);
            case "MessagesReturned" -> countDeliveries(effect);
            case "TransactionCommitted", "SequenceRejected", "ProducerAdvanced" ->
                producers.add(effect.text("producer"));
            case "ProducerForgotten" -> producers.remove(effect.text("producer"));
            case JournalEffectDescriber.UNKNOWN -> unknownCount++;
            default -> {
                // Effects on consumers and assigned numbers do not affect these counts.
                branches.add(effect, recordLength);
            }
        }
    }

    private void addDestination(JournalEffectDescription effect) {
        long number = effect.number("destination");
        if ("QUEUE".equals(effect.text("kind"))) {
            queue(number).nameQueue(effect.text("name"));
        } else {
            topics.put(number, effect.text("name"));
        }
    }

    private QueueContentSummary queue(long number) {
        return queues.computeIfAbsent(number, QueueContentSummary::new);
    }

    private void deleteQueue(long number) {
        deleted.put(number, nameOf(number));
        QueueContentSummary queue = queues.remove(number);
        if (queue != null) {
            for (long message : queue.liveNumbers()) {
                release(message);
            }
        }
    }

    private void addMessage(JournalEffectDescription effect, long position, int recordLength) {
        if (effect.fields().containsKey("producer") && effect.number("sequence") != 0) {
            producers.add(effect.text("producer"));
        }
        long number = effect.number("number");
        if (effect.isSpilled()) {
            spilledCount += effect.type().equals("MessageAdded") ? 1 : 0;
            return;
        }
        MessageRecordLocation sent = MessageRecordLocation.of(effect, position, recordLength);
        place(number, sent, effect.queueNumbers(), effect.deliveryCounts());
    }

    private void commit(JournalEffectDescription effect) {
        List<Long> destinations = effect.numbers("destinations");
        List<Long> targets = effect.queueNumbers();
        Map<Long, List<Long>> routes = new HashMap<>();
        for (int i = 0; i < destinations.size(); i++) {
            routes.computeIfAbsent(destinations.get(i), key -> new ArrayList<>())
                    .add(targets.get(i));
        }
        long shift = effect.number("shift");
        routes.forEach((destination, queues) -> largeTransactions
                .take(effect.number("transaction"), destination)
                .forEach((place, sent) -> place(shift + place, sent, queues, List.of())));
    }

    private void place(long number, MessageRecordLocation sent, List<Long> targets, List<Long> counts) {
        Location location = messages.get(number);
        if (location == null) {
            location = new Location();
            messages.put(number, location);
        }
        liveLength += sent.recordLength() - location.length;
        location.position = sent.position();
        location.length = sent.recordLength();
        addReferences(number, location, sent, targets, counts);
        if (location.references == 0) {
            forget(number, location);
        }
    }

    private void addReferences(
            long number, Location location, MessageRecordLocation sent, List<Long> targets, List<Long> counts) {
        int earlierReferences = location.references;
        int again = 0;
        for (int i = 0; i < targets.size(); i++) {
            // Queue numbers are never reused, so a deleted queue stays deleted.
            if (!deleted.containsKey(targets.get(i))) {
                QueueContentSummary queue = queue(targets.get(i));
                if (queue.add(number)) {
                    location.references++;
                } else {
                    again++;
                }
                queue.deliveryCount(number, counts.isEmpty() ? 0 : counts.get(i));
                if (!queue.isNamed()) {
                    queue.nameByMessage(sent.destination(), sent.isToQueue());
                }
            }
        }
        if (again < earlierReferences) {
            removeFromOtherQueues(targets, number, location);
        }
    }

    /** A relocated message is only in the queues that the copy lists. */
    private void removeFromOtherQueues(List<Long> targets, long number, Location location) {
        for (QueueContentSummary queue : queues.values()) {
            if (!targets.contains(queue.queue()) && queue.remove(number)) {
                location.references--;
            }
        }
    }

    private void removeMessages(JournalEffectDescription effect) {
        QueueContentSummary queue = queues.get(effect.number("queue"));
        if (queue != null) {
            for (long number : effect.messageNumbers()) {
                if (queue.remove(number)) {
                    release(number);
                }
            }
        }
    }

    private void countDeliveries(JournalEffectDescription effect) {
        QueueContentSummary queue = queues.get(effect.number("queue"));
        List<Long> numbers = effect.messageNumbers();
        List<Long> counts = effect.deliveryCounts();
        for (int i = 0; queue != null && i < numbers.size(); i++) {
            if (queue.isLive(numbers.get(i))) {
                queue.deliveryCount(numbers.get(i), counts.get(i));
            }
        }
    }

    private void release(long message) {
        Location location = messages.get(message);
        location.references--;
        if (location.references == 0) {
            forget(message, location);
        }
    }

    private void forget(long message, Location location) {
        messages.remove(message);
        liveLength -= location.length;
    }

    /** The queues and durable subscriptions that exist, in the order of their numbers. */
    public List<QueueContentSummary> queues() {
        return new ArrayList<>(queues.values());
    }

    /** The queue or durable subscription with this number, null if it is unknown or deleted. */
    public QueueContentSummary queueByNumber(long number) {
        return queues.get(number);
    }

    /** A one-line name for a queue or subscription, including a deleted one; its number if the name is unknown. */
    public String nameOf(long queue) {
        QueueContentSummary tally = queues.get(queue);
        if (tally == null) {
            return deleted.containsKey(queue) ? deleted.get(queue) : "?" + queue;
        } else if (!tally.isSubscription()) {
            return tally.name() == null ? "?" + queue : tally.name();
        }
        String subscription = tally.isNamed() ? tally.clientId() + "/" + tally.name() : "?" + queue;
        String topic = topicOf(tally);
        return subscription + " (topic " + (topic == null ? "?" : topic) + ")";
    }

    /** The name of the topic of a subscription, null if it is not known. */
    public String topicOf(QueueContentSummary subscription) {
        String topic = topics.get(subscription.topic());
        return topic == null ? subscription.topicOfMessages() : topic;
    }

    /** Whether the log has the creation record of this topic. */
    public boolean isTopicNamed(long topic) {
        return topics.containsKey(topic);
    }

    /** The position of a live message's record, or {@link #NOWHERE} if no queue contains it. */
    public long positionOf(long message) {
        Location location = messages.get(message);
        return location == null ? NOWHERE : location.position;
    }

    /** The number of producers whose last sequence is recorded. */
    public int producerCount() {
        return producers.size();
    }

    /** The number of messages that a restart would recover, each counted once. */
    public long liveCount() {
        return messages.size();
    }

    /** The bytes that live messages and in-doubt transactions occupy in the log. */
    public long liveLength() {
        long largeLength = branches.inDoubtLarge().stream()
                .mapToLong(largeTransactions::length)
                .sum();
        return liveLength + branches.inDoubtLength() + largeLength;
    }

    /** The number of in-doubt XA transactions. The messages they sent are live too. */
    public int inDoubtCount() {
        return branches.inDoubtCount();
    }

    /** The number of messages that were only spilled to the journal, which recovery skips. */
    public long spilledCount() {
        return spilledCount;
    }

    /** The number of effects of a newer version that this one cannot read. */
    public long unknownCount() {
        return unknownCount;
    }
}
