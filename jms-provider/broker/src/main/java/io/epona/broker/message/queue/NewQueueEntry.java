package io.epona.broker.message.queue;

/** The fields of a message that its queue entries keep, until {@link MessageQueue#addAll} takes them. Reused. */
public final class NewQueueEntry {
    int length;
    int priority;
    long expirationMs;
    long dueMs;
    long group;

    /** The parameters are those of {@link MessageQueue#add} and {@link MessageQueue#setLastGroup}. */
    public void set(int newLength, int newPriority, long newExpirationMs, long newDueMs, long newGroup) {
        length = newLength;
        priority = newPriority;
        expirationMs = newExpirationMs;
        dueMs = newDueMs;
        group = newGroup;
    }

    public int length() {
        return length;
    }
}
