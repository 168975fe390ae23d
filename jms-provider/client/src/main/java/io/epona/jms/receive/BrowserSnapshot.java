package io.epona.jms.receive;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A browser's snapshot of a queue or durable subscription, fetched in batches: the messages received so far and the
 * cursor. Guarded by the session lock.
 */
public final class BrowserSnapshot {
    private static final int HIGHEST_PRIORITY = 9;

    /** Batches start small, so that a look at the first message does not read a whole prefetch from the disk. */
    private static final int FIRST_BATCH_LENGTH = 16 * 1024;

    private static final int BATCH_GROWTH = 4;

    private final String clientId;
    private final String name;
    private final String selector;
    private final ArrayDeque<InboundDelivery> waiting = new ArrayDeque<>();
    /** The messages of an incomplete response, which the broker resends if the link is lost. */
    private final Map<Long, InboundDelivery> arriving = new LinkedHashMap<>();

    private int batchLength = FIRST_BATCH_LENGTH;
    private long lastMessage;
    private long afterMessage;
    private int priority = HIGHEST_PRIORITY;
    private boolean isComplete;
    private boolean isConfined;

    /** @param clientId of the subscription, empty if it has none; null for a queue */
    BrowserSnapshot(String clientId, String name, String selector) {
        this.clientId = clientId;
        this.name = name;
        this.selector = selector;
    }

    boolean isOfQueue() {
        return clientId == null;
    }

    String clientId() {
        return clientId;
    }

    /** The name of the queue or subscription. */
    String name() {
        return name;
    }

    String selector() {
        return selector;
    }

    /** The number of the snapshot's last message, 0 before it is taken. */
    long lastMessage() {
        return lastMessage;
    }

    /** The cursor: the next batch starts after the message with this number and {@link #priority()}. */
    long afterMessage() {
        return afterMessage;
    }

    int priority() {
        return priority;
    }

    /** The most bytes that the next batch should have. */
    int batchLength() {
        return batchLength;
    }

    void onMessage(InboundDelivery message) {
        arriving.putIfAbsent(message.messageNumber(), message);
    }

    /** Completes a batch and advances the cursor. */
    void onResponse(long newLastMessage, int newPriority, long newAfterMessage, boolean isLast, boolean isOnlyOnSlots) {
        waiting.addAll(arriving.values());
        if (!arriving.isEmpty()) {
            batchLength = (int) Math.min(Integer.MAX_VALUE, (long) BATCH_GROWTH * batchLength);
        }
        arriving.clear();
        lastMessage = newLastMessage;
        priority = newPriority;
        afterMessage = newAfterMessage;
        isComplete = isLast;
        isConfined = isOnlyOnSlots;
    }

    /** Whether the shard has said that the queue's messages arise only where it has slots, unlike dead letters. */
    public boolean isConfined() {
        return isConfined;
    }

    /** Whether everything was fetched. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns the next fetched message, null if there is none. */
    InboundDelivery poll() {
        return waiting.poll();
    }
}
