package io.epona.broker.storage.effect;

/**
 * Identifies a message that has an external body, so that compaction can find out whether it is still queued or
 * retained.
 *
 * @param transaction the open large transaction in which the number is an ordinal, otherwise 0
 * @param isHistory whether the message belongs to its destination's history, unlike a copy or a non-persistent one
 */
public record BodyReference(
        long transaction, long number, int priority, boolean isHistory, boolean isQueue, String destination) {
    /** The reference of the same message once its large transaction has committed. */
    public BodyReference committed(long shift) {
        return new BodyReference(0, shift + number, priority, isHistory, isQueue, destination);
    }
}
