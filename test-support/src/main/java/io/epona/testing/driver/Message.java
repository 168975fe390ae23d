package io.epona.testing.driver;

/**
 * A message as its producer sends it.
 *
 * @param id unique; it travels as the property {@value #ID}
 * @param deliveryTimeMs 0 for no delay
 * @param expirationMs 0 for never
 */
public record Message(
        String id,
        Address destination,
        boolean isPersistent,
        int priority,
        long deliveryTimeMs,
        long expirationMs,
        Labels labels,
        Body body) {
    public static final String ID = "id";
    public static final int DEFAULT_PRIORITY = 4;

    /** Whether a restart may lose it, wherever it is. */
    public boolean isVolatile() {
        return !isPersistent || destination.isTemporary();
    }

    public Message asPersistent() {
        return new Message(id, destination, true, priority, deliveryTimeMs, expirationMs, labels, body);
    }

    /** The same message in another queue. */
    public Message movedTo(Address queue, long newExpirationMs) {
        return new Message(id, queue, isPersistent, priority, deliveryTimeMs, newExpirationMs, labels, body);
    }

    @Override
    public String toString() {
        return id + "(" + destination + (isPersistent ? "" : " nonPersistent")
                + (priority == DEFAULT_PRIORITY ? "" : " priority=" + priority)
                + (deliveryTimeMs == 0 ? "" : " deliveryTimeMs=" + deliveryTimeMs)
                + (expirationMs == 0 ? "" : " expirationMs=" + expirationMs)
                + (labels.equals(Labels.NONE) ? "" : " " + labels) + " length=" + body.length() + ")";
    }
}
