package io.epona.tools.inspect;

import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.Arrays;

/** The state of one queue or durable subscription according to a journal. */
public final class QueueContentSummary {
    private static final long NO_TOPIC = 0;

    private final long queue;
    private final LongHashSet live = new LongHashSet();
    private final Long2LongHashMap deliveryCounts = new Long2LongHashMap(0);
    private String name;
    private String clientId;
    private String selector = "";
    private boolean isShared;
    private boolean isNoLocal;
    private long topic = NO_TOPIC;
    private String namedByMessage;
    private boolean isQueueByMessage;
    private long addedCount;
    private long removedCount;

    QueueContentSummary(long queue) {
        this.queue = queue;
    }

    void nameQueue(String newName) {
        name = newName;
    }

    void nameSubscription(JournalEffectDescription effect) {
        clientId = effect.text("clientId");
        name = effect.text("name");
        topic = effect.number("topic");
        selector = effect.text("selector");
        isShared = effect.isTrue("shared");
        isNoLocal = effect.isTrue("noLocal");
    }

    /** Notes the destination of one of its messages, as a fallback for its name. */
    void nameByMessage(String destination, boolean isQueue) {
        if (namedByMessage == null) {
            namedByMessage = destination;
            isQueueByMessage = isQueue;
        }
    }

    /** The number by which effects refer to it. */
    public long queue() {
        return queue;
    }

    /** Whether the log has its creation record, which may be lost. */
    public boolean isNamed() {
        return name != null;
    }

    /** Whether it is a durable subscription, as far as that is known. */
    public boolean isSubscription() {
        return isNamed() ? topic != NO_TOPIC : namedByMessage != null && !isQueueByMessage;
    }

    /**
     * The name of the queue or subscription. Without a creation record, the name of the queue that its messages were
     * sent to. Null if unknown.
     */
    public String name() {
        return isNamed() || !isQueueByMessage ? name : namedByMessage;
    }

    /** The client id of a subscription; empty for a shared subscription without one, null for a queue. */
    public String clientId() {
        return clientId;
    }

    /** The selector of a subscription, empty if it has none. */
    public String selector() {
        return selector;
    }

    /** Whether it is a shared subscription. */
    public boolean isShared() {
        return isShared;
    }

    /** Whether it is a subscription that excludes messages sent with its own client id. */
    public boolean isNoLocal() {
        return isNoLocal;
    }

    /** The topic number of a subscription with a creation record, otherwise 0. */
    public long topic() {
        return topic;
    }

    /** The topic that its messages were sent to; null if it has none or is a queue. */
    public String topicOfMessages() {
        return isQueueByMessage ? null : namedByMessage;
    }

    /** The number of messages added since the start of the log. */
    public long addedCount() {
        return addedCount;
    }

    /** How many of the added messages were removed. */
    public long removedCount() {
        return removedCount;
    }

    /** The number of messages that a restart would recover. */
    public long liveCount() {
        return live.size();
    }

    /** Whether a restart would recover this message. */
    public boolean isLive(long number) {
        return live.contains(number);
    }

    /** The numbers of the messages that a restart would recover, in ascending order. */
    public long[] liveNumbers() {
        long[] numbers = new long[live.size()];
        int count = 0;
        LongHashSet.LongIterator iterator = live.iterator();
        while (iterator.hasNext()) {
            numbers[count++] = iterator.nextValue();
        }
        Arrays.sort(numbers);
        return numbers;
    }

    /** The recorded delivery count of a message, 0 if there is none. */
    public long deliveryCount(long number) {
        return deliveryCounts.get(number);
    }

    /** @return whether the message was not there yet */
    boolean add(long number) {
        boolean isNew = live.add(number);
        addedCount += isNew ? 1 : 0;
        return isNew;
    }

    void deliveryCount(long number, long count) {
        if (count > 0) {
            deliveryCounts.put(number, count);
        } else {
            deliveryCounts.remove(number);
        }
    }

    /** @return whether the message was there */
    boolean remove(long number) {
        boolean wasThere = live.remove(number);
        removedCount += wasThere ? 1 : 0;
        deliveryCounts.remove(number);
        return wasThere;
    }
}
