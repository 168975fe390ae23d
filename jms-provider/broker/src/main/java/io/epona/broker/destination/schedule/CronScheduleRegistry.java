package io.epona.broker.destination.schedule;

import io.epona.broker.effects.Kind;
import io.epona.broker.effects.ScheduleCreatedDecoder;
import io.epona.broker.effects.ScheduleDeletedDecoder;
import io.epona.broker.storage.effect.CronScheduleRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.RewriteBudget;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The registry of cron schedules, and their journal records. Event loop only. */
public final class CronScheduleRegistry implements JournaledState {
    /** The approximate size of a record without body and properties. */
    private static final int RECORD_OVERHEAD = 256;

    private final TreeMap<String, CronSchedule> byName = new TreeMap<>();
    /** The position of each schedule's latest record, by name. */
    private final Map<String, Long> recordedAt = new HashMap<>();

    private long recordedLength;

    /** The schedules, sorted by name. */
    public Collection<CronSchedule> all() {
        return byName.values();
    }

    /** The schedule of this name, or null. */
    public CronSchedule find(String name) {
        return byName.get(name);
    }

    /** The first schedule after a name, or null. */
    public CronSchedule after(String name) {
        Map.Entry<String, CronSchedule> next = byName.higherEntry(name);
        return next == null ? null : next.getValue();
    }

    /** Adds a schedule, and journals it with its initial producer sequence. */
    void add(CronSchedule schedule, JournalEffectWriter effects, long sequence) {
        try (RecordGroup group = effects.openGroup()) {
            new CronScheduleRecordEncoder(effects).created(fields(schedule));
            effects.transactionCommitted(schedule.number(), sequence);
            group.end();
        }
        put(schedule, effects.lastPosition());
    }

    private void put(CronSchedule schedule, long position) {
        CronSchedule former = byName.put(schedule.name(), schedule);
        recordedLength += length(schedule) - (former == null ? 0 : length(former));
        recordedAt.put(schedule.name(), position);
    }

    /** Removes a schedule, and journals the removal. */
    void remove(CronSchedule schedule, JournalEffectWriter effects) {
        remove(schedule.number());
        new CronScheduleRecordEncoder(effects).deleted(schedule.number());
    }

    private void remove(long number) {
        byName.values().removeIf(each -> each.number() == number);
        recordedAt.keySet().retainAll(byName.keySet());
        recordedLength =
                byName.values().stream().mapToLong(CronScheduleRegistry::length).sum();
    }

    private static long length(CronSchedule schedule) {
        long length =
                RECORD_OVERHEAD + length(schedule.name()) + length(schedule.destination()) + length(schedule.body());
        for (Map.Entry<String, String> property : schedule.properties().entrySet()) {
            length += length(property.getKey()) + length(property.getValue());
        }
        return length;
    }

    private static long length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    @Override
    public long recordedLength() {
        return recordedLength;
    }

    /** Adds a schedule during recovery. */
    public void restore(ScheduleCreatedDecoder effect, long position) {
        put(read(effect), position);
    }

    /** Deletes a schedule during recovery. */
    public void restore(ScheduleDeletedDecoder effect) {
        remove(effect.schedule());
    }

    private static CronSchedule read(ScheduleCreatedDecoder effect) {
        long number = effect.schedule();
        boolean isForQueue = effect.kind() == Kind.QUEUE;
        Map<String, String> properties = new TreeMap<>();
        for (ScheduleCreatedDecoder.PropertiesDecoder property : effect.properties()) {
            String key = property.key();
            properties.put(key, property.value());
        }
        String name = effect.name();
        String cron = effect.cron();
        ZoneId zone = ZoneId.of(effect.zone());
        String destination = effect.destination();
        byte[] body = new byte[effect.bodyLength()];
        effect.getBody(body, 0, body.length);
        return new CronSchedule(
                number,
                name,
                CronExpression.parse(cron, zone),
                isForQueue,
                destination,
                properties,
                new String(body, StandardCharsets.UTF_8));
    }

    private static CronScheduleRecordEncoder.ScheduleFields fields(CronSchedule schedule) {
        return new CronScheduleRecordEncoder.ScheduleFields(
                schedule.number(),
                schedule.isForQueue(),
                schedule.name(),
                schedule.cron().toString(),
                schedule.cron().zone().getId(),
                schedule.destination(),
                schedule.properties(),
                schedule.body());
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        byName.values()
                .forEach(schedule -> statements.add(journalEffectWriter -> {
                    if (byName.get(schedule.name()) == schedule) {
                        new CronScheduleRecordEncoder(journalEffectWriter).created(fields(schedule));
                    }
                }));
        return statements;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        for (CronSchedule schedule : byName.values()) {
            if (recordedAt.get(schedule.name()) < position && budget.admits(to -> write(schedule, to))) {
                write(schedule, effects);
                recordedAt.put(schedule.name(), effects.lastPosition());
            }
        }
    }

    private static void write(CronSchedule schedule, JournalEffectWriter effects) {
        new CronScheduleRecordEncoder(effects).created(fields(schedule));
    }
}
