package io.epona.testing.driver;

/**
 * A message as its producer sends it.
 *
 * @param id unique; it travels as the property {@value #ID}
 * @param deliveryTimeMs 0 for no delay
 * @param expirationMs 0 for never
 */
public record ModelMessage(
        String id,
        ModelDestinationName destination,
        boolean isPersistent,
        int priority,
        long deliveryTimeMs,
        long expirationMs,
        ModelMessageProperties properties,
        SeededTestMessageBody body) {
    public static final String ID = "id";
    public static final int DEFAULT_PRIORITY = 4;

    /** Begins the id of a random message that a producer sends. */
    public static final String SENT_PREFIX = "m";

    /** Whether a restart may lose it, wherever it is. */
    public boolean isVolatile() {
        return !isPersistent || destination.isTemporary();
    }

    /** The {@code JMSCorrelationID}, or null. It repeats the color, but a schedule cannot set one. */
    public String correlationId() {
        return id.startsWith(SENT_PREFIX) && !properties.color().isEmpty() ? properties.color() : null;
    }

    public ModelMessage asPersistent() {
        return new ModelMessage(id, destination, true, priority, deliveryTimeMs, expirationMs, properties, body);
    }

    /** The same message in another queue. */
    public ModelMessage movedTo(ModelDestinationName queue, long newExpirationMs) {
        return new ModelMessage(id, queue, isPersistent, priority, deliveryTimeMs, newExpirationMs, properties, body);
    }

    /** The copy that a route makes. */
    public ModelMessage routedTo(ModelDestinationName target) {
        return new ModelMessage(
                id,
                target,
                isPersistent,
                priority,
                deliveryTimeMs,
                expirationMs,
                new ModelMessageProperties(
                        properties.group(),
                        properties.key(),
                        properties.color(),
                        properties.duplicateId(),
                        destination.uri()),
                body);
    }

    @Override
    public String toString() {
        return id + "(" + destination + (isPersistent ? "" : " nonPersistent")
                + (priority == DEFAULT_PRIORITY ? "" : " priority=" + priority)
                + (deliveryTimeMs == 0 ? "" : " deliveryTimeMs=" + deliveryTimeMs)
                + (expirationMs == 0 ? "" : " expirationMs=" + expirationMs)
                + (properties.routedFrom() == null ? "" : " routed")
                + (properties.equals(ModelMessageProperties.NONE) ? "" : " " + properties) + " length=" + body.length()
                + ")";
    }
}
