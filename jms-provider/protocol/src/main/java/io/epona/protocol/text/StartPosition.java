package io.epona.protocol.text;

import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The start position of a subscription in a topic's history.
 *
 * @param position as encoded in frames: a message number; a time in microseconds since 1970; a
 *     negative age in microseconds; {@link #OLDEST}; or {@link #NOW}
 * @param messageId the id of the first message, to be resolved to its number; null for none
 */
public record StartPosition(long position, String messageId) {
    /** Start with the next new message. */
    public static final long NOW = 0;

    /** Start with the oldest retained message. */
    public static final long OLDEST = 1;

    private static final String ID_PREFIX = "ID:";

    /** Now. */
    public static final StartPosition AT_END = new StartPosition(NOW, null);

    /**
     * Parses {@code start}, {@code end}, a timestamp, an age such as {@code -2h}, or a message id.
     *
     * @throws IllegalArgumentException if it is none of these; the message lists the forms
     */
    public static StartPosition parse(String text) {
        if (text.equals("end")) {
            return AT_END;
        } else if (text.equals("start")) {
            return new StartPosition(OLDEST, null);
        } else if (text.startsWith(ID_PREFIX)) {
            return new StartPosition(NOW, text);
        }
        try {
            // Relative to Unix time 0, an age parses to a negative time.
            long micros = TimeUnit.MILLISECONDS.toMicros(
                    TimeArgumentParser.parse(text, Instant.EPOCH).toEpochMilli());
            return new StartPosition(text.startsWith("-") ? micros : Math.max(OLDEST + 1, micros), null);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ",start,end,ID:...", e);
        }
    }
}
