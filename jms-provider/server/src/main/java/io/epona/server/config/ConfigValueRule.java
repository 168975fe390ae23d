package io.epona.server.config;

import io.epona.broker.settings.Tracking;
import io.epona.protocol.text.QuantityUnit;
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
 * @param normalizer normalizes a value, such as its case or unit
 */
record ConfigValueRule(String allowed, String unit, Predicate<String> accepts, UnaryOperator<String> normalizer) {
    private static final String NUMBER = "-?\\d{1,18}";
    private static final String PATH = "path";
    private static final String DECIMAL = "\\d{1,9}(\\.\\d{1,9})?";

    private ConfigValueRule(String allowed, String unit, Predicate<String> accepts) {
        this(allowed, unit, accepts, UnaryOperator.identity());
    }

    static ConfigValueRule text() {
        return new ConfigValueRule("text", "", text -> !text.isEmpty());
    }

    static ConfigValueRule path() {
        return new ConfigValueRule(PATH, "", text -> !text.isEmpty());
    }

    boolean isPath() {
        return allowed.equals(PATH);
    }

    /** Accepts any text, including an empty one. */
    static ConfigValueRule optionalText() {
        return new ConfigValueRule("text or nothing", "", _ -> true);
    }

    /** Accepts a list of property names, which may be empty. */
    static ConfigValueRule names() {
        return new ConfigValueRule("comma-separated names, or nothing", "", Tracking::areNames);
    }

    static ConfigValueRule flag() {
        return oneOf("true", "false");
    }

    /** Accepts only {@code true}, and gives the reason. */
    static ConfigValueRule alwaysTrue(String reason) {
        return new ConfigValueRule("true, because " + reason, "", "true"::equals, flag().normalizer());
    }

    static ConfigValueRule oneOf(String... names) {
        return new ConfigValueRule(
                String.join(", ", names), "", Arrays.asList(names)::contains, text -> text.toLowerCase(Locale.ROOT));
    }

    /** Accepts one of these words, ignoring case. */
    static ConfigValueRule oneWordOf(List<String> words) {
        UnaryOperator<String> normalizer = text ->
                words.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
        return new ConfigValueRule(String.join(", ", words), "", words::contains, normalizer);
    }

    static ConfigValueRule number(long min, long max, String unit) {
        return new ConfigValueRule(
                min + ".." + max,
                unit,
                text -> text.matches(NUMBER) && Long.parseLong(text) >= min && Long.parseLong(text) <= max,
                QuantityUnit.labelled(unit)::toPlain);
    }

    /** Accepts a number in a range that is a multiple of {@code of}. */
    static ConfigValueRule multiple(long min, long max, long of, String unit) {
        ConfigValueRule range = number(min, max, unit);
        return new ConfigValueRule(
                range.allowed() + ", a multiple of " + of,
                unit,
                text -> range.accepts().test(text) && Long.parseLong(text) % of == 0,
                range.normalizer());
    }

    static ConfigValueRule decimal(double min, double max) {
        return new ConfigValueRule(
                plain(min) + ".." + plain(max),
                "",
                text -> text.matches(DECIMAL) && Double.parseDouble(text) >= min && Double.parseDouble(text) <= max);
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
