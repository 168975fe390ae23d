package io.epona.server.text;

import io.epona.protocol.text.TimeArgumentParser;
import java.time.Duration;
import java.time.Instant;

/**
 * Parses a due time: a timestamp such as {@code 2026-12-19T10:00:00Z}, an offset such as {@code +2h}, or {@code now}.
 */
public final class DueTimeParser {
    private DueTimeParser() {}

    /**
     * Returns the parsed time, or null for {@code now}.
     *
     * @throws IllegalArgumentException if the text is malformed or not in the future
     */
    public static Instant parse(String text, Instant now) {
        if (text.equals("now")) {
            return null;
        }
        Instant time;
        try {
            // Reuse the parser for negative offsets, and mirror its result.
            time = text.startsWith("+")
                    ? now.plus(Duration.between(TimeArgumentParser.parse("-" + text.substring(1), now), now))
                    : TimeArgumentParser.parse(text, now);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "not a time: value=" + text + " allowed=now,2026-12-19T10:00:00Z,+90s,+15m,+2h,+7d", e);
        }
        if (!time.isAfter(now)) {
            throw new IllegalArgumentException("time is not in the future, use now: value=" + text + " now=" + now);
        }
        return time;
    }
}
