package io.epona.broker.destination.schedule;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.BitSet;
import java.util.List;

/**
 * A five-field cron expression in a time zone: minute, hour, day of month, month, day of week. If both day fields are
 * restricted, either may match. Immutable.
 *
 * <p>When daylight saving time skips an hour, times in that hour fire once, at its end. When an hour repeats, times in
 * it fire on the first occurrence. An expression that matches every hour follows elapsed time instead.
 */
public final class CronExpression {
    private static final int FIELDS = 5;
    private static final int HOURS = 24;
    private static final int MAX_DAY = 31;
    private static final int MONTHS = 12;
    private static final List<String> MONTH_NAMES =
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");
    /** The next 29 February may be this many years away. */
    private static final int MAX_YEARS = 9;

    private final String text;
    private final ZoneId zone;
    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet days;
    private final BitSet months;
    private final BitSet weekdays;

    private CronExpression(String text, ZoneId zone, String[] fields) {
        this.text = text;
        this.zone = zone;
        minutes = CronFieldParser.parse("minute", fields[0], 0, 59, List.of());
        hours = CronFieldParser.parse("hour", fields[1], 0, HOURS - 1, List.of());
        days = CronFieldParser.parse("dayOfMonth", fields[2], 1, MAX_DAY, List.of());
        months = CronFieldParser.parse("month", fields[3], 1, MONTHS, MONTH_NAMES);
        weekdays = CronFieldParser.parseWeekdays(fields[4]);
    }

    /**
     * Parses an expression.
     *
     * @throws IllegalArgumentException if it is invalid or never fires
     */
    public static CronExpression parse(String text, ZoneId zone) {
        String[] fields = text.strip().split("\\s+");
        if (fields.length != FIELDS) {
            throw new IllegalArgumentException(
                    "cron expression must have five fields, as in '0 3 * * *': minute, hour, day of the month, month, day of"
                            + " the week: cron=\"" + text + '"');
        }
        CronExpression line = new CronExpression(text, zone, fields);
        if (line.next(Instant.EPOCH) == null) {
            throw new IllegalArgumentException(
                    "cron expression never fires, no such month has such a day: cron=\"" + text + '"');
        }
        return line;
    }

    /** The first due time after an instant, or null if there is none. */
    public Instant next(Instant after) {
        LocalDate first = after.atZone(zone).toLocalDate();
        LocalDate last = first.plusYears(MAX_YEARS);
        for (LocalDate day = first; day.isBefore(last); day = day.plusDays(1)) {
            if (!months.get(day.getMonthValue())) {
                day = day.with(java.time.temporal.TemporalAdjusters.lastDayOfMonth());
            } else if (isDay(day)) {
                Instant due = hours.cardinality() == HOURS ? nextMinute(day, after) : nextOf(day, after);
                if (due != null) {
                    return due;
                }
            }
        }
        return null;
    }

    private boolean isDay(LocalDate day) {
        boolean isOfMonth = days.get(day.getDayOfMonth());
        boolean isOfWeek = weekdays.get(day.getDayOfWeek().getValue());
        boolean areBothRestricted =
                days.cardinality() < MAX_DAY && weekdays.cardinality() < DayOfWeek.SUNDAY.getValue();
        return areBothRestricted ? isOfMonth || isOfWeek : isOfMonth && isOfWeek;
    }

    /** The next due time on a day, by elapsed time. */
    private Instant nextMinute(LocalDate day, Instant after) {
        ZonedDateTime time = day.atStartOfDay(zone);
        if (!time.toInstant().isAfter(after)) {
            time = after.atZone(zone).truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        }
        while (time.toLocalDate().equals(day)) {
            if (minutes.get(time.getMinute())) {
                return time.toInstant();
            }
            time = time.plusMinutes(1);
        }
        return null;
    }

    /** The next due time on a day, by local wall-clock time. */
    private Instant nextOf(LocalDate day, Instant after) {
        LocalDateTime shown = LocalDateTime.ofInstant(after, zone);
        LocalTime from = shown.toLocalDate().equals(day) ? shown.toLocalTime() : LocalTime.MIN;
        for (int hour = hours.nextSetBit(from.getHour()); hour >= 0; hour = hours.nextSetBit(hour + 1)) {
            int firstMinute = hour == from.getHour() ? from.getMinute() : 0;
            for (int minute = minutes.nextSetBit(firstMinute); minute >= 0; minute = minutes.nextSetBit(minute + 1)) {
                Instant due = resolve(day.atTime(hour, minute));
                if (due.isAfter(after)) {
                    return due;
                }
            }
        }
        return null;
    }

    private Instant resolve(LocalDateTime time) {
        ZoneOffsetTransition change = zone.getRules().getTransition(time);
        return change != null && change.isGap()
                ? change.getInstant()
                : ZonedDateTime.ofLocal(time, zone, null).toInstant();
    }

    public ZoneId zone() {
        return zone;
    }

    @Override
    public String toString() {
        return text;
    }
}
