package io.epona.testing.driver;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A message as delivered to a consumer or browser.
 *
 * @param consumer 0 for a browser
 * @param tag identifies the delivery to the driver; for a browsed message, its rank in the order of arrival,
 *     or {@link #DELIVERY_ORDER} plus its position if the driver knows only the order of delivery
 * @param count 1 for the first delivery
 * @param properties all properties, as text
 */
public record ObservedDelivery(
        int consumer,
        long tag,
        int count,
        ModelDestinationName destination,
        Headers headers,
        Map<String, String> properties,
        byte[] body) {
    /** Makes the tag of a browsed message negative. */
    public static final long DELIVERY_ORDER = Integer.MIN_VALUE;

    /** The header fields that the model predicts. */
    public record Headers(boolean isPersistent, int priority, boolean expires) {}

    /** The {@link ModelMessage#id}; that of a message of the broker's own is made from what identifies it. */
    public String id() {
        if (properties.containsKey("JMS_Epona_Schedule")) {
            return properties.get("JMS_Epona_Schedule") + "@" + properties.get("JMS_Epona_DueTime");
        }
        return properties.containsKey("JMS_Epona_Xid")
                ? new String(body, StandardCharsets.UTF_8)
                : properties.get(ModelMessage.ID);
    }

    /** Empty unless it was dead-lettered. */
    public String deadLetterCause() {
        return properties.getOrDefault("JMS_Epona_DeadLetterCause", "");
    }

    /** Null unless a route has made it. */
    public String routedFrom() {
        return properties.get(ModelMessageProperties.ROUTED_FROM);
    }

    public boolean isReplayed() {
        return properties.containsKey("JMS_Epona_Replayed");
    }

    @Override
    public String toString() {
        return id() + "(consumer=" + consumer + " count=" + count + " " + destination
                + (isReplayed() ? " replayed" : "") + (deadLetterCause().isEmpty() ? "" : " " + deadLetterCause())
                + (routedFrom() == null ? "" : " routed") + ")";
    }
}
