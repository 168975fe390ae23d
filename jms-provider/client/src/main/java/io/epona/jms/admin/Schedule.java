package io.epona.jms.admin;

import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;

/**
 * A text message that the broker sends on a cron schedule.
 *
 * @param name the schedule's name
 * @param cron minute, hour, day of month, month and day of week: {@code 0 3 * * *} is daily at 03:00
 * @param zone the time zone of the cron expression
 * @param destination {@code queue://name} or {@code topic://name}
 * @param body the message's text
 * @param properties the message's properties
 */
public record Schedule(
        String name, String cron, ZoneId zone, String destination, String body, Map<String, String> properties) {
    /** Checks that no component is null, and copies the properties. */
    public Schedule {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(cron, "cron");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(destination, "destination");
        Objects.requireNonNull(body, "body");
        properties = Map.copyOf(properties);
    }

    /** Creates a schedule whose message has no properties. */
    public Schedule(String name, String cron, ZoneId zone, String destination, String body) {
        this(name, cron, zone, destination, body, Map.of());
    }
}
