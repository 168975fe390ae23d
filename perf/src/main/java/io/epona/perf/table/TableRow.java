package io.epona.perf.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The definition of one row of the benchmark table.
 *
 * @param id the row number, with a hyphenated suffix if the row has several parts
 * @param work a description of the workload
 * @param command the harness command that measures the row
 * @param arguments the command's arguments, without provider and durations
 * @param halfRateOf arguments of a closed-loop measurement; if not empty, the row runs at half the peer's rate in that
 *     measurement
 * @param variants to compare Epona configurations instead of providers: extra arguments by label, baseline first
 * @param goals the row's performance goals
 * @param providers the row's own contenders, Epona first; if empty, Epona and the table's peers. A provider runs all
 *     rows that name it as one series, on one broker
 */
record TableRow(
        String id,
        String work,
        String command,
        List<String> arguments,
        List<String> halfRateOf,
        Map<String, List<String>> variants,
        List<PerformanceGoal> goals,
        List<String> providers) {
    static final String RUN = "run";
    static final String FOOTPRINT = "footprint";

    /** A row without contenders of its own. */
    TableRow(
            String id,
            String work,
            String command,
            List<String> arguments,
            List<String> halfRateOf,
            Map<String, List<String>> variants,
            List<PerformanceGoal> goals) {
        this(id, work, command, arguments, halfRateOf, variants, goals, List.of());
    }

    /** Returns this row with contenders of its own, Epona first. */
    TableRow inSeriesOf(List<String> names) {
        return new TableRow(id, work, command, arguments, halfRateOf, variants, goals, names);
    }

    /** Whether each contender runs this row as a step of its series. */
    boolean isInSeries() {
        return !providers.isEmpty();
    }

    /** The row number, which all parts of a row share. */
    String number() {
        return id.split("-")[0];
    }

    /** The name of a measurement's files, without the extension. */
    String fileName(String contender, int round) {
        return "row" + id + "-" + contender.replaceAll("\\W+", "-") + "-" + round;
    }

    /** A row in which all providers run the same workload. */
    static TableRow of(String id, String work, String arguments, PerformanceGoal... goals) {
        return new TableRow(id, work, RUN, words(arguments), List.of(), Map.of(), List.of(goals));
    }

    /** An open-loop row whose rate is derived from the peer's maximum. */
    static TableRow openLoop(String id, String work, String closedLoop, PerformanceGoal... goals) {
        return new TableRow(id, work, RUN, words(closedLoop), words(closedLoop), Map.of(), List.of(goals));
    }

    private static List<String> words(String arguments) {
        return arguments.isEmpty() ? List.of() : List.of(arguments.split(" "));
    }

    /** Returns this row with a fixed rate. */
    TableRow atRate(double perS) {
        List<String> all = new ArrayList<>(arguments);
        all.add("--rate");
        all.add(Long.toString(Math.max(1, Math.round(perS))));
        return new TableRow(id, work, command, all, List.of(), variants, goals);
    }

    /**
     * Whether the measurement can be suspended periodically. An open loop cannot, because its schedule keeps running.
     */
    boolean canBeTimeSliced() {
        return command.equals(RUN) && !arguments.contains("--rate");
    }

    /** Whether so many messages are in flight at each suspension that time slicing distorts the latencies. */
    boolean hasManyInFlight() {
        return arguments.contains("--producers") || arguments.contains("--window");
    }

    /** Whether a selection such as {@code 7} or {@code 7-10} matches this row. */
    boolean matches(String selection) {
        return id.equals(selection) || id.startsWith(selection + "-");
    }
}
