package io.epona.broker.destination.schedule;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** Parses one of the five fields of a cron expression into the values that it allows. */
final class CronFieldParser {
    /** Sunday is the first day of the week, 0, and also the last. */
    private static final int LAST_SUNDAY = 7;

    private static final List<String> DAY_NAMES = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

    private CronFieldParser() {}

    /**
     * Parses the days of the week into 1 (Monday) to 7 (Sunday). Sunday can start or end a range, however it is
     * written.
     */
    static BitSet parseWeekdays(String text) {
        BitSet days = parse("dayOfWeek", text, 0, LAST_SUNDAY, DAY_NAMES, true);
        if (days.get(0)) {
            days.clear(0);
            days.set(LAST_SUNDAY);
        }
        return days;
    }

    /**
     * Parses {@code *}, {@code 5}, {@code 1-5}, {@code *}{@code /15}, {@code 10-50/20}, and lists of these.
     *
     * @param names symbolic names of the values, starting at the lowest; empty for none
     * @throws IllegalArgumentException if the text is invalid; the message names the field
     */
    static BitSet parse(String name, String text, int min, int max, List<String> names) {
        return parse(name, text, min, max, names, false);
    }

    /** @param isCyclic whether the lowest and the highest value mean the same */
    private static BitSet parse(String name, String text, int min, int max, List<String> names, boolean isCyclic) {
        BitSet values = new BitSet(max + 1);
        for (String part : text.split(",", -1)) {
            String[] halves = part.split("/", -1);
            String[] ends = halves[0].split("-", -1);
            boolean isAll = halves[0].equals("*");
            int first = isAll ? min : value(name, ends[0], min, max, names);
            int last = isAll || ends.length == 1 && halves.length == 2
                    ? max
                    : value(name, ends[ends.length - 1], min, max, names);
            int step = halves.length == 1 ? 1 : value(name, halves[1], 1, max, List.of());
            if (isCyclic && first > last) {
                first = first == max ? min : first;
                last = last == min && first > min ? max : last;
            }
            if (halves.length > 2 || ends.length > 2 || first > last) {
                throw invalid(name, part, min, max);
            }
            for (int i = first; i <= last; i += step) {
                values.set(i);
            }
        }
        return values;
    }

    private static int value(String name, String text, int min, int max, List<String> names) {
        int named = names.indexOf(text.toUpperCase(Locale.ROOT));
        int value = named >= 0 ? min + named : text.matches("\\d{1,4}") ? Integer.parseInt(text) : -1;
        if (value < min || value > max) {
            throw invalid(name, text, min, max);
        }
        return value;
    }

    private static IllegalArgumentException invalid(String name, String text, int min, int max) {
        return new IllegalArgumentException("invalid cron expression: field=" + name + " value=" + text + " allowed="
                + min + ".." + max + ",*,a-b,*/n,a,b");
    }
}
