package io.epona.broker.destination.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Compares random cron lines with an oracle that watches a wall clock minute by minute. Each field is generated
 * together with the values that it means, so the oracle parses nothing.
 */
class CronOracleTest {
    private static final long SEED = Seeds.any();
    private static final int LINES = 200;
    private static final List<String> MONTHS = List.of("jan feb mar apr may jun jul aug sep oct nov dec".split(" "));
    private static final List<String> DAYS = List.of("sun mon tue wed thu fri sat sun".split(" "));
    /** Clocks change at midnight, before it, by half an hour, by two hours, or never. */
    private static final List<String> ZONES = List.of(
            "Europe/Berlin",
            "America/New_York",
            "America/Santiago",
            "America/Havana",
            "America/Nuuk",
            "Australia/Lord_Howe",
            "Antarctica/Troll",
            "Pacific/Chatham",
            "Asia/Kathmandu",
            "UTC");

    private final Random random = new Random(SEED);

    private record Field(String text, Set<Integer> values) {}

    private record Line(Field minute, Field hour, Field day, Field month, Field weekday) {
        String text() {
            return String.join(" ", minute.text, hour.text, day.text, month.text, weekday.text);
        }

        boolean fits(LocalDateTime time) {
            if (!minute.values.contains(time.getMinute()) || !hour.values.contains(time.getHour())) {
                return false;
            }
            Set<Integer> weekdays = weekday.values;
            boolean isDay = day.values.contains(time.getDayOfMonth());
            boolean isWeekday = weekdays.contains(time.getDayOfWeek().getValue() % 7);
            boolean isEither = day.values.size() < 31 && weekdays.size() < 7;
            return month.values.contains(time.getMonthValue()) && (isEither ? isDay || isWeekday : isDay && isWeekday);
        }
    }

    @Test
    void shouldBeDueExactlyWhenTheOracleIs() {
        int dueCount = 0;
        for (int i = 0; i < LINES; i++) {
            Line line = line();
            ZoneId zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
            Instant from = start(zone);
            Instant to = from.plus(Duration.ofDays(i % 50 == 0 ? 62 : 4));
            List<Instant> expected = oracle(line, zone, from, to);
            assertEquals(
                    expected,
                    actual(line, zone, from, to),
                    "seed=" + SEED + " line=" + line.text() + " zone=" + zone + " from=" + from);
            dueCount += expected.isEmpty() ? 0 : 1;
        }
        assertTrue(dueCount > LINES / 2, "most lines must come due: seed=" + SEED);
    }

    private static List<Instant> actual(Line line, ZoneId zone, Instant from, Instant to) {
        List<Instant> times = new ArrayList<>();
        try {
            CronExpression cron = CronExpression.parse(line.text(), zone);
            for (Instant due = cron.next(from); due.isBefore(to); due = cron.next(due)) {
                times.add(due);
            }
        } catch (IllegalArgumentException e) {
            if (!e.getMessage().contains("never fires")) {
                throw new AssertionError("seed=" + SEED + " line=" + line.text(), e);
            }
        }
        return times;
    }

    /** An expression with fixed hours is due when the clock first reaches or passes a matching time. */
    private static List<Instant> oracle(Line line, ZoneId zone, Instant from, Instant to) {
        List<Instant> times = new ArrayList<>();
        Instant begin = from.truncatedTo(ChronoUnit.MINUTES).minus(Duration.ofHours(4));
        LocalDateTime reached = LocalDateTime.ofInstant(begin, zone);
        for (Instant now = begin; now.isBefore(to); now = now.plusSeconds(60)) {
            LocalDateTime shown = LocalDateTime.ofInstant(now, zone);
            boolean isPassed = false;
            while (reached.isBefore(shown)) {
                reached = reached.plusMinutes(1);
                isPassed |= line.fits(reached);
            }
            boolean isDue = line.hour.values.size() == 24 ? line.fits(shown) : isPassed;
            if (isDue && now.isAfter(from)) {
                times.add(now);
            }
        }
        return times;
    }

    /** Mostly shortly before or within a clock change. */
    private Instant start(ZoneId zone) {
        Instant any = Instant.parse("2024-01-01T00:00:00Z").plusSeconds(random.nextInt(12 * 365 * 86_400));
        ZoneOffsetTransition change = zone.getRules().nextTransition(any);
        if (change == null || random.nextInt(4) == 0) {
            return any;
        }
        return change.getInstant().plusSeconds(3_600 - random.nextInt(random.nextBoolean() ? 4 * 3_600 : 3 * 86_400));
    }

    private Line line() {
        return new Line(
                field(0, 59, List.of(), 10),
                random.nextInt(3) == 0 ? new Field("0-3,23", Set.of(0, 1, 2, 3, 23)) : field(0, 23, List.of(), 25),
                field(1, 31, List.of(), 50),
                field(1, 12, MONTHS, 70),
                weekdays());
    }

    private Field weekdays() {
        Field field = field(0, 7, DAYS, 40);
        return new Field(field.text, field.values.stream().map(each -> each % 7).collect(Collectors.toSet()));
    }

    private Field field(int min, int max, List<String> names, int starPercent) {
        if (random.nextInt(100) < starPercent) {
            return new Field("*", values(min, max, 1));
        }
        List<String> texts = new ArrayList<>();
        Set<Integer> values = new HashSet<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Field part = part(min, max, names);
            texts.add(part.text);
            values.addAll(part.values);
        }
        return new Field(String.join(",", texts), values);
    }

    private Field part(int min, int max, List<String> names) {
        int first = min + random.nextInt(max - min + 1);
        int last = first + random.nextInt(max - first + 1);
        int step = 1 + random.nextInt(random.nextBoolean() ? 3 : max);
        // By name, Sunday is the first day unless it ends a range that starts on another one.
        String start = names == DAYS && first == max ? "7" : spell(first, min, names);
        String range = start + "-" + spell(last, min, names);
        if (names == DAYS && last == max && (first == min || first == max)) {
            range = start + "-7";
        }
        return switch (random.nextInt(6)) {
            case 0 -> new Field(spell(first, min, names), Set.of(first));
            case 1 -> new Field("*/" + step, values(min, max, step));
            case 2 -> new Field(start + "/" + step, values(first, max, step));
            case 3 -> new Field(range + "/" + step, values(first, last, step));
            default -> new Field(range, values(first, last, 1));
        };
    }

    private String spell(int value, int min, List<String> names) {
        if (names.isEmpty() || random.nextBoolean()) {
            return (value < 10 && random.nextInt(5) == 0 ? "0" : "") + value;
        }
        String name = names.get(value - min);
        return random.nextBoolean() ? name : name.toUpperCase(Locale.ROOT);
    }

    private static Set<Integer> values(int first, int last, int step) {
        return IntStream.rangeClosed(first, last)
                .filter(value -> (value - first) % step == 0)
                .boxed()
                .collect(Collectors.toSet());
    }
}
