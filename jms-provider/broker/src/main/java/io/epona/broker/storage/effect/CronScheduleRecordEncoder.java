package io.epona.broker.storage.effect;

import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ScheduleCreatedEncoder;
import io.epona.broker.effects.ScheduleDeletedEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects of schedules through an {@link JournalEffectWriter}. */
public final class CronScheduleRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    /** The size of the length prefix of each string. */
    private static final int PREFIX = ScheduleCreatedEncoder.bodyHeaderLength();

    private final JournalEffectWriter effects;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    public CronScheduleRecordEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /** The definition of a schedule. */
    public record ScheduleFields(
            long schedule,
            boolean isForQueue,
            String name,
            String cron,
            String zone,
            String destination,
            Map<String, String> properties,
            String body) {}

    /** Records that a schedule exists. */
    public void created(ScheduleFields fields) {
        byte[] body = bytes(fields.body());
        int length = HEADER
                + ScheduleCreatedEncoder.BLOCK_LENGTH
                + ScheduleCreatedEncoder.PropertiesEncoder.HEADER_SIZE
                + 5 * PREFIX
                + bytes(fields.name()).length
                + bytes(fields.cron()).length
                + bytes(fields.zone()).length
                + bytes(fields.destination()).length
                + body.length;
        for (Map.Entry<String, String> property : fields.properties().entrySet()) {
            length += 2 * PREFIX + bytes(property.getKey()).length + bytes(property.getValue()).length;
        }
        MutableDirectBuffer buffer = effects.claim(EffectType.SCHEDULE_CREATED, length);
        ScheduleCreatedEncoder created = new ScheduleCreatedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .schedule(fields.schedule())
                .kind(fields.isForQueue() ? Kind.QUEUE : Kind.TOPIC);
        ScheduleCreatedEncoder.PropertiesEncoder group =
                created.propertiesCount(fields.properties().size());
        fields.properties().forEach((key, value) -> group.next().key(key).value(value));
        created.name(fields.name())
                .cron(fields.cron())
                .zone(fields.zone())
                .destination(fields.destination())
                .putBody(body, 0, body.length);
        effects.commit();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Records the deletion of a schedule. */
    public void deleted(long schedule) {
        MutableDirectBuffer buffer =
                effects.claim(EffectType.SCHEDULE_DELETED, HEADER + ScheduleDeletedEncoder.BLOCK_LENGTH);
        new ScheduleDeletedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .schedule(schedule);
        effects.commit();
    }
}
