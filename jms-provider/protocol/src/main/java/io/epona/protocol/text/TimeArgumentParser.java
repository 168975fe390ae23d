package io.epona.protocol.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a timestamp such as {@code 2026-12-19T10:00:00Z}, or an age such as {@code -2h} for two hours ago. */
public final class TimeArgumentParser {
    private static final Pattern AGO = Pattern.compile("-(\\d{1,9})([smhd])");
    private static final Map<String, ChronoUnit> UNITS =
            Map.of("s", ChronoUnit.SECONDS, "m", ChronoUnit.MINUTES, "h", ChronoUnit.HOURS, "d", ChronoUnit.DAYS);

    private TimeArgumentParser() {}

    /** @throws IllegalArgumentException if the text is neither; the message lists the forms */
    public static Instant parse(String text, Instant now) {
        Matcher ago = AGO.matcher(text);
        try {
            return ago.matches()
                    ? now.minus(Duration.of(Long.parseLong(ago.group(1)), UNITS.get(ago.group(2))))
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "not a time: value=" + text
                            + " allowed=2026-12-19T10:00:00Z,2026-12-19T11:00:00+01:00,-90s,-15m,-2h,-7d",
                    e);
        }
    }
}
