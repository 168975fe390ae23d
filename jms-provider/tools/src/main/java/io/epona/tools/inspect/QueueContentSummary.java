package io.epona.tools.inspect;

import io.epona.broker.message.queue.QueueMemory;
import io.epona.tools.inspect.EffectRows.SubscriptionCreated;
import java.util.List;
import java.util.stream.LongStream;

/** The state of one queue or durable subscription according to a journal. */
public final class QueueContentSummary {
    private static final long NO_TOPIC = 0;

    private final long queue;
    private final PagedMessageIndex live;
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

    QueueContentSummary(long queue, QueueMemory memory) {
        this.live = new PagedMessageIndex(memory);
        this.queue = queue;
    }

    void nameQueue(String newName) {
        name = newName;
    }

    void nameSubscription(SubscriptionCreated effect) {
        clientId = effect.clientId();
        name = effect.name();
        topic = effect.topic();
        selector = effect.selector();
        isShared = effect.isShared();
        isNoLocal = effect.isNoLocal();
    }

    /** Notes the destination of one of its messages, as a fallback for its name. */
    void nameByMessage(StoredMessageRow message) {
        if (namedByMessage == null) {
            namedByMessage = message.destination();
            isQueueByMessage = "QUEUE".equals(message.destinationKind());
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
        return addedCount - removedCount;
    }

    /** Whether a restart would recover this message. */
    public boolean isLive(long number) {
        return live.position(number) != PagedMessageIndex.NOWHERE;
    }

    /** The numbers of the messages that a restart would recover, in ascending order. */
    public long[] liveNumbers() {
        LongStream.Builder numbers = LongStream.builder();
        PagedMessageIndex.forEach(List.of(live), (number, _, _) -> numbers.add(number));
        return numbers.build().toArray();
    }

    /** The recorded delivery count of a message, 0 if there is none. */
    public long deliveryCount(long number) {
        return live.deliveryCount(number);
    }

    void add(long number, long position, int length, int deliveryCount) {
        addedCount += live.put(number, position, length, deliveryCount) ? 1 : 0;
    }

    void remove(long number) {
        removedCount += live.remove(number) ? 1 : 0;
    }

    PagedMessageIndex live() {
        return live;
    }
}
