package io.epona.server.config;

import io.epona.broker.settings.Tracking;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Validates and normalizes the values of a configuration key.
 *
 * @param allowed describes the valid values, for the manual and for error messages
 * @param unit the unit of a numeric value, otherwise empty
 * @param accepts tests a normalized value
 * @param standard normalizes a value, such as its case
 */
record ValueRule(String allowed, String unit, Predicate<String> accepts, UnaryOperator<String> standard) {
    private static final String NUMBER = "-?\\d{1,18}";
    private static final String PATH = "path";
    private static final String DECIMAL = "\\d{1,9}(\\.\\d{1,9})?";

    private ValueRule(String allowed, String unit, Predicate<String> accepts) {
        this(allowed, unit, accepts, UnaryOperator.identity());
    }

    static ValueRule text() {
        return new ValueRule("text", "", text -> !text.isEmpty());
    }

    static ValueRule path() {
        return new ValueRule(PATH, "", text -> !text.isEmpty());
    }

    boolean isPath() {
        return allowed.equals(PATH);
    }

    /** Accepts any text, including an empty one. */
    static ValueRule optionalText() {
        return new ValueRule("text or nothing", "", text -> true);
    }

    /** Accepts a list of property names, which may be empty. */
    static ValueRule names() {
        return new ValueRule("names with commas between them, or nothing", "", Tracking::areNames);
    }

    static ValueRule flag() {
        return oneOf("true", "false");
    }

    static ValueRule oneOf(String... names) {
        return new ValueRule(
                String.join(", ", names), "", Arrays.asList(names)::contains, text -> text.toLowerCase(Locale.ROOT));
    }

    /** Accepts one of these words, ignoring case. */
    static ValueRule oneWordOf(List<String> words) {
        UnaryOperator<String> standard = text ->
                words.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
        return new ValueRule(String.join(", ", words), "", words::contains, standard);
    }

    static ValueRule number(long min, long max, String unit) {
        return new ValueRule(
                min + ".." + max,
                unit,
                text -> text.matches(NUMBER) && Long.parseLong(text) >= min && Long.parseLong(text) <= max);
    }

    /** Accepts a number in a range that is a multiple of {@code of}. */
    static ValueRule multiple(long min, long max, long of, String unit) {
        ValueRule range = number(min, max, unit);
        return new ValueRule(
                range.allowed() + ", a multiple of " + of,
                unit,
                text -> range.accepts().test(text) && Long.parseLong(text) % of == 0);
    }

    static ValueRule decimal(double min, double max) {
        return new ValueRule(
                plain(min) + ".." + plain(max),
                "",
                text -> text.matches(DECIMAL) && Double.parseDouble(text) >= min && Double.parseDouble(text) <= max);
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
