package io.epona.perf.workload;

/** Checks that a setting is in range. The error names the command-line option. */
final class OptionRangeCheck {
    private OptionRangeCheck() {}

    static void require(String name, long value, long minimum, long maximum) {
        if (value < minimum || value > maximum) {
            throw new IllegalArgumentException(
                    "value not allowed: " + name + "=" + value + " allowed=" + minimum + ".." + maximum);
        }
    }
}
