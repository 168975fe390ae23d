package io.epona.perf.table;

import io.epona.perf.table.PerformanceGoal.Kind;
import io.epona.perf.workload.MessageSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The definitions of all rows of the benchmark table. */
public final class TableDefinition {
    private static final String SENT = "sent/s";
    private static final String RECEIVED = "received/s";
    private static final String HEAP = "heap per queue, bytes";
    private static final String GROUP_HEAP = "heap per active group, bytes";

    private static final List<TableRow> FRESH_BROKER_ROWS = List.of(
            TableRow.of(
                    "1",
                    "durable blocking send, 1 producer",
                    "--backlog",
                    PerformanceGoal.ratioAtMost("send p50, ms", 0.6),
                    PerformanceGoal.ratioAtMost("send p99, ms", 0.6),
                    new PerformanceGoal("send p50, ms", Kind.SYNC_AND_ROUND_TRIP, 1.25)),
            TableRow.of(
                    "2",
                    "durable, window 256, 1 producer, 1 consumer",
                    "--window 256",
                    PerformanceGoal.ratioAtLeast(RECEIVED, 3)),
            TableRow.of(
                    "3",
                    "durable blocking, 64 producers, 64 consumers, one queue",
                    "--producers 64 --consumers 64",
                    PerformanceGoal.ratioAtLeast(RECEIVED, 3),
                    PerformanceGoal.ratioAtMost("send p99, ms", 1)),
            TableRow.of(
                    "4",
                    "non-persistent, 1 producer, 1 consumer",
                    "--non-persistent",
                    PerformanceGoal.ratioAtLeast(RECEIVED, 3)),
            TableRow.openLoop(
                    "5",
                    "non-persistent open loop at half of the peer's maximum",
                    "--non-persistent",
                    PerformanceGoal.ratioAtMost("end to end p50, ms", 0.5),
                    PerformanceGoal.ratioAtMost("end to end p99.9, ms", 0.2),
                    new PerformanceGoal("end to end p50, ms", Kind.ROUND_TRIP, 3)),
            TableRow.openLoop(
                    "6",
                    "durable open loop, 4 producers, at half of the peer's maximum",
                    "--producers 4",
                    PerformanceGoal.ratioAtMost("end to end p50, ms", 0.5),
                    PerformanceGoal.ratioAtMost("end to end p99.9, ms", 0.3)),
            TableRow.of("7-10", "transacted batches of 10", "--batch 10", PerformanceGoal.ratioAtLeast(RECEIVED, 3)),
            TableRow.of("7-100", "transacted batches of 100", "--batch 100", PerformanceGoal.ratioAtLeast(RECEIVED, 3)),
            TableRow.of(
                    "8-persistent",
                    "topic, 1 producer to 50 subscribers, persistent",
                    "--topic --consumers 50",
                    PerformanceGoal.ratioAtLeast(RECEIVED, 3)),
            TableRow.of(
                    "8-nonpersistent",
                    "topic, 1 producer to 50 subscribers, non-persistent",
                    "--topic --consumers 50 --non-persistent",
                    PerformanceGoal.ratioAtLeast(RECEIVED, 3)),
            new TableRow(
                    "9-rate",
                    "messages spread over queues, beside one queue (durable, window 256)",
                    TableRow.RUN,
                    // Several consumers, because a broker may limit the number of consumers per connection.
                    List.of("--window", "256", "--consumers", "10"),
                    List.of(),
                    queues(),
                    List.of(PerformanceGoal.ratioAtLeast(SENT, 0.8), PerformanceGoal.ratioAtLeast(RECEIVED, 0.8))),
            new TableRow(
                    "9-heap",
                    "heap of an idle queue, 10,000 queues",
                    TableRow.FOOTPRINT,
                    List.of("--queues", "10000"),
                    List.of(),
                    Map.of(),
                    List.of(new PerformanceGoal(HEAP, Kind.AT_MOST, 2048))),
            new TableRow(
                    "10",
                    "start of an empty broker, idle CPU, idle memory",
                    TableRow.FOOTPRINT,
                    List.of(),
                    List.of(),
                    Map.of(),
                    List.of(
                            PerformanceGoal.ratioAtMost("start, ms", 0.3),
                            new PerformanceGoal("idle CPU, %", Kind.AT_MOST, 0.5),
                            PerformanceGoal.ratioAtMost("idle memory, MiB", 0.5))),
            new TableRow(
                    "11",
                    "messages in 100,000 groups, beside messages without (durable, window 256, 16 consumers)",
                    TableRow.RUN,
                    List.of("--window", "256", "--consumers", "16"),
                    List.of(),
                    groups(),
                    List.of(PerformanceGoal.ratioAtLeast(RECEIVED, 0.8))),
            new TableRow(
                    "11-heap",
                    "heap of an active group with its message, 1,000,000 groups",
                    TableRow.FOOTPRINT,
                    List.of("--groups", "1000000"),
                    List.of(),
                    Map.of(),
                    List.of(new PerformanceGoal(GROUP_HEAP, Kind.AT_MOST, 100))),
            new TableRow(
                    "12",
                    "messages that are retained and indexed, beside others (durable, window 256)",
                    TableRow.RUN,
                    List.of("--window", "256", "--customers", "100000"),
                    List.of(),
                    retention(),
                    List.of(PerformanceGoal.ratioAtLeast(SENT, 0.9))));

    private static final List<TableRow> DEFAULT = Stream.concat(
                    FRESH_BROKER_ROWS.stream(), SeriesRows.standard().stream())
            .toList();

    private static final List<TableRow> ALL =
            Stream.concat(DEFAULT.stream(), SeriesRows.optional().stream()).toList();

    private TableDefinition() {}

    /** The baseline first. */
    private static Map<String, List<String>> queues() {
        Map<String, List<String>> variants = new LinkedHashMap<>();
        for (int count : new int[] {1, 10_000, 50_000}) {
            variants.put(
                    "epona, " + count + (count == 1 ? " queue" : " queues"),
                    List.of("--queues", Integer.toString(count)));
        }
        return variants;
    }

    private static Map<String, List<String>> retention() {
        Map<String, List<String>> variants = new LinkedHashMap<>();
        variants.put("epona, not retained", List.of());
        variants.put("epona, retained and indexed", indexed("retentionMs=3600000"));
        // A log at its size limit recycles the files that it drops; until then it must allocate new ones.
        variants.put("epona, the same at retentionBytes", indexed("retentionBytes=1610612736"));
        return variants;
    }

    private static List<String> indexed(String retention) {
        return List.of(
                "--set",
                "destinations.#." + retention,
                "--set",
                "destinations.#.indexedProperties=" + MessageSettings.CUSTOMER);
    }

    private static Map<String, List<String>> groups() {
        Map<String, List<String>> variants = new LinkedHashMap<>();
        variants.put("epona, no groups", List.of("--groups", "0"));
        variants.put("epona, 100,000 groups", List.of("--groups", "100000"));
        return variants;
    }

    /**
     * Returns the selected rows.
     *
     * @param selections row numbers or ids; if empty, all rows but the {@linkplain SeriesRows#optional optional} ones
     * @throws IllegalArgumentException if a selection matches no row
     */
    static List<TableRow> selected(List<String> selections) {
        if (selections.isEmpty()) {
            return DEFAULT;
        }
        for (String selection : selections) {
            if (ALL.stream().noneMatch(row -> row.matches(selection))) {
                throw new IllegalArgumentException("no such row: row=" + selection + " known="
                        + ALL.stream().map(TableRow::id).collect(Collectors.joining(",")));
            }
        }
        // The rates of the latency curve are shares of its first part's rate, so its parts go together.
        List<String> whole = selections.stream()
                .map(selection -> selection.startsWith(SeriesRows.CURVE + "-") ? SeriesRows.CURVE : selection)
                .toList();
        return ALL.stream().filter(row -> whole.stream().anyMatch(row::matches)).toList();
    }

    /** Lists all rows with their ids, one per line. */
    public static String describe() {
        return ALL.stream()
                .map(row -> String.format("%-18s %s", row.id(), row.work()))
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
