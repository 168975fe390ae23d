package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.broker.destination.schedule.CronExpression;
import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.destination.schedule.ScheduleSizeValidator;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A cron schedule and the message that it sends. */
public record ScheduleDefinition(
        String name,
        String cron,
        ZoneId zone,
        DestinationUri destination,
        String body,
        SortedMap<String, String> properties)
        implements BrokerDefinition {
    static ScheduleDefinition of(CronSchedule schedule) {
        return new ScheduleDefinition(
                schedule.name(),
                schedule.cron().toString(),
                schedule.cron().zone(),
                new DestinationUri(schedule.isForQueue(), schedule.destination()),
                schedule.body(),
                new TreeMap<>(schedule.properties()));
    }

    static ScheduleDefinition of(ImportedFields fields) throws InvalidImportException {
        String name = fields.name("name");
        String cron = fields.requiredText("cron");
        String zone = fields.requiredText("zone");
        DestinationUri destination = fields.permanentDestination("destination");
        String body = fields.text("body", "");
        SortedMap<String, String> properties = fields.texts("properties");
        properties.values().removeIf(Objects::isNull);
        if (destination.isWildcard()) {
            throw new InvalidImportException("a schedule cannot send to a wildcard topic: destination=" + destination);
        }
        MessageImportEncoder.shortText("cron", cron);
        try {
            ScheduleSizeValidator.check(properties, body);
            CronExpression expression = CronExpression.parse(cron, ZoneId.of(zone));
            return new ScheduleDefinition(
                    name, expression.toString(), expression.zone(), destination, body, properties);
        } catch (DateTimeException _) {
            throw new InvalidImportException(
                    "no such time zone: zone=" + zone + " allowed=Europe/Berlin,UTC,+01:00 and the like");
        } catch (IllegalArgumentException | RequestRejectedException e) {
            throw new InvalidImportException(e.getMessage());
        }
    }

    /** A copy that names no sender, so that a broker that verifies senders takes its creator. */
    public ScheduleDefinition withoutSender() {
        SortedMap<String, String> kept = new TreeMap<>(properties);
        kept.remove(SenderProperties.USER_ID);
        kept.remove(SenderProperties.STAMP);
        return new ScheduleDefinition(name, cron, zone, destination, body, kept);
    }

    /** A copy without the sender's properties that the broker has added and another definition does not mention. */
    ScheduleDefinition withoutStampBeyond(ScheduleDefinition other) {
        SortedMap<String, String> kept = new TreeMap<>(properties);
        if (properties.containsKey(SenderProperties.STAMP)) {
            Stream.of(SenderProperties.USER_ID, SenderProperties.STAMP)
                    .filter(property -> !other.properties.containsKey(property))
                    .forEach(kept::remove);
        }
        return new ScheduleDefinition(name, cron, zone, destination, body, kept);
    }

    @Override
    public String kind() {
        return "schedule";
    }

    @Override
    public String describe() {
        return "schedule=" + name;
    }

    @Override
    public Row row() {
        return new Columns(name, cron, zone.getId(), destination.toString(), body, properties);
    }

    private record Columns(
            String name,
            String cron,
            String zone,
            String destination,
            String body,
            @Column(omit = IF_EMPTY) Map<String, String> properties)
            implements Row {}
}
