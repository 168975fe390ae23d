package io.epona.protocol.message;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.Utf8;
import java.util.Map;

/** The properties of ActiveMQ Classic and Artemis that Epona honours, in the JMS client and in the gateways. */
public final class ForeignProperties {
    /** The broker reads it in a message without {@link DuplicateIdProperties#ID}. */
    public static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

    public static final String DELAY = "AMQ_SCHEDULED_DELAY";

    private static final int MAX_SHOWN_LENGTH = 64;

    private ForeignProperties() {}

    /**
     * Translates the delays of a message that is being sent. They are removed, so that a consumer that
     * forwards all properties does not delay the message again.
     *
     * @return the delivery time that they ask for, or 0
     * @throws UnencodableMessageException if a delay or time is not a number, or is negative
     */
    public static long translate(Map<String, Object> properties, long nowMs) {
        long delayMs = take(properties, DELAY);
        long timeMs = Math.max(take(properties, "AMQ_SCHEDULED_TIME"), take(properties, "_AMQ_SCHED_DELIVERY"));
        return Math.max(timeMs, delayMs == 0 ? 0 : nowMs + Math.min(delayMs, Long.MAX_VALUE - nowMs));
    }

    private static long take(Map<String, Object> properties, String name) {
        Object value = properties.remove(name);
        long ms = value == null ? 0 : millisecondsOf(value);
        if (ms < 0) {
            throw new UnencodableMessageException(
                    ErrorCode.INVALID_MESSAGE,
                    "property is not a number of milliseconds: name=" + name + " value="
                            + Utf8.truncate(value.toString(), MAX_SHOWN_LENGTH) + " allowed=0.." + Long.MAX_VALUE);
        }
        return ms;
    }

    private static long millisecondsOf(Object value) {
        try {
            return value instanceof Number number
                    ? number.longValue()
                    : Long.parseLong(value.toString().strip());
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
