package io.epona.broker.offline;

import io.epona.broker.inspect.JournalEffectDescriber;
import io.epona.broker.inspect.JournalEffectDescription;
import io.epona.journal.JournalRecordView;
import io.epona.journal.RecoveredRecordHandler;
import java.util.HashMap;
import java.util.Map;

/** The destinations and subscriptions in a journal, and the highest numbers assigned. */
final class ImportDestinationCatalog implements RecoveredRecordHandler {
    private final JournalEffectDescriber reader = new JournalEffectDescriber(false);
    private final Map<String, Integer> queues = new HashMap<>();
    private final Map<String, Integer> topics = new HashMap<>();
    private final Map<Key, Subscription> subscriptions = new HashMap<>();
    /** How many messages each large transaction has sent. */
    private final Map<Long, Long> places = new HashMap<>();

    private long lastMessage;
    private long lastNumber;
    private long unknownCount;

    private record Key(String clientId, String name) {}

    /** A durable subscription: the numbers of its queue and its topic. */
    record Subscription(int queue, int topic) {}

    @Override
    public void onRecord(JournalRecordView view) {
        JournalEffectDescription effect = reader.describe(view);
        Map<String, Object> fields = effect.fields();
        switch (effect.type()) {
            case "DestinationCreated" -> {
                long number = (Long) fields.get("destination");
                lastNumber = Math.max(lastNumber, number);
                Map<String, Integer> destinations = "QUEUE".equals(fields.get("kind")) ? queues : topics;
                destinations.put((String) fields.get("name"), (int) number);
            }
            case "SubscriptionCreated" -> {
                long number = (Long) fields.get("queue");
                lastNumber = Math.max(lastNumber, number);
                long topic = (Long) fields.get("topic");
                putSubscription(
                        (String) fields.get("clientId"),
                        (String) fields.get("name"),
                        new Subscription((int) number, (int) topic));
            }
            case "SubscriptionDeleted" -> {
                int number = (int) (long) (Long) fields.get("queue");
                subscriptions.values().removeIf(subscription -> subscription.queue() == number);
            }
            case "DestinationDeleted" -> {
                int number = (int) (long) (Long) fields.get("destination");
                queues.values().removeIf(known -> known == number);
                topics.values().removeIf(known -> known == number);
            }
            case "NumbersGiven" -> {
                lastMessage = Math.max(lastMessage, (Long) fields.get("lastMessage"));
                lastNumber = Math.max(lastNumber, (Long) fields.get("lastDestination"));
            }
            case "PendingAdded" ->
                places.merge((Long) fields.get("transaction"), (Long) fields.get("place"), Math::max);
            case "PendingCommitted" -> {
                long sent = places.getOrDefault((Long) fields.get("transaction"), 0L);
                lastMessage = Math.max(lastMessage, (Long) fields.get("shift") + sent);
                noteNumbers(effect);
            }
            case JournalEffectDescriber.UNKNOWN -> unknownCount++;
            default -> noteNumbers(effect);
        }
    }

    private void noteNumbers(JournalEffectDescription effect) {
        // A removed message was added earlier, but that record may have been compacted away.
        effect.messageNumbers().forEach(number -> lastMessage = Math.max(lastMessage, number));
        effect.queueNumbers().forEach(number -> lastNumber = Math.max(lastNumber, number));
    }

    private void putSubscription(String clientId, String name, Subscription subscription) {
        subscriptions.put(new Key(clientId, name), subscription);
    }

    /** The number of effects that this version cannot read. They may contain numbers that it has missed. */
    long unknownCount() {
        return unknownCount;
    }

    long nextMessage() {
        return ++lastMessage;
    }

    int nextNumber() {
        return (int) ++lastNumber;
    }

    /** The number of a queue or topic, null if there is none. */
    Integer destination(String name, boolean isQueue) {
        return isQueue ? queues.get(name) : topics.get(name);
    }

    void addDestination(String name, boolean isQueue, int number) {
        (isQueue ? queues : topics).put(name, number);
    }

    /** The subscription, null if there is none. */
    Subscription subscription(String clientId, String name) {
        return subscriptions.get(new Key(clientId, name));
    }

    void addSubscription(String clientId, String name, Subscription subscription) {
        putSubscription(clientId, name, subscription);
    }
}
