package io.epona.perf.table;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows that compare Epona with other brokers under unthrottled load. A provider runs them as one series, in this
 * order, so its first row has a high message rate, which warms it up fastest.
 */
final class SeriesRows {
    /** The number of the row whose parts are the points of the latency curve. */
    static final String CURVE = "14";
    /** The latency that the curve shows. */
    static final String P99 = "end to end p99, ms";

    private static final String RECEIVED = "received/s";
    private static final String UNTHROTTLED = "--in-flight 0 ";
    private static final List<String> FSYNC = List.of("epona", "kafka", "rabbitmq-quorum", "rocketmq");
    private static final List<String> NO_FSYNC = List.of("epona-os", "kafka-nosync");
    private static final List<String> REPLICATED =
            List.of("epona-cluster", "kafka-cluster", "rabbitmq-cluster", "kafka-cluster-nosync");
    private static final List<String> REPLICATED_JMS = List.of("epona-cluster", "artemis-replicated");
    private static final List<String> JMS = List.of("epona", "artemis-best");

    private static final Load WINDOW_256 = new Load("1k-256", "1 KiB, window 256", "--window 256");
    private static final Load WINDOW_4096 = new Load("1k-4096", "1 KiB, window 4,096", "--window 4096");
    private static final Load SMALL = new Load("100b", "100 B, window 16,384", "--size 100 --window 16384");
    private static final Load BLOCKING = new Load("1k-blocking", "1 KiB, blocking send", "");
    private static final Load LARGE = new Load("64k", "64 KiB, window 64", "--size 64k --window 64");
    private static final Load PROPERTIES = SMALL.with("properties", "five properties", "--properties 5");
    private static final Load GROUPS = SMALL.with("groups", "1,000 groups", "--groups 1000");
    private static final Load CONSUMERS = SMALL.with("consumers", "four consumers", "--consumers 4");
    private static final Load TRANSACTED = new Load("tx", "100 B, transactions of 1,000", "--size 100 --batch 1000");

    /** A workload that several rows share. It has one producer and one consumer unless its arguments say otherwise. */
    private record Load(String suffix, String work, String arguments) {
        Load with(String newSuffix, String moreWork, String moreArguments) {
            return new Load(newSuffix, work + ", " + moreWork, arguments + " " + moreArguments);
        }

        TableRow row(String number, String kind, List<String> providers, PerformanceGoal... goals) {
            return TableRow.of(number + "-" + suffix, kind + ", " + work, UNTHROTTLED + arguments, goals)
                    .inSeriesOf(providers);
        }
    }

    private SeriesRows() {}

    static List<TableRow> standard() {
        List<TableRow> rows = new ArrayList<>();
        rows.addAll(aheadOfAll("13", "fsync", FSYNC, WINDOW_256, WINDOW_4096, SMALL, BLOCKING, LARGE));
        rows.addAll(curve());
        rows.addAll(aheadOfAll("15", "no fsync", NO_FSYNC, WINDOW_256, WINDOW_4096, SMALL, BLOCKING, LARGE));
        rows.addAll(aheadOfAll("16", "three nodes", REPLICATED, WINDOW_256, SMALL, BLOCKING, LARGE));
        rows.add(WINDOW_256.row(
                "17",
                "replicated",
                REPLICATED_JMS,
                atLeast(4),
                PerformanceGoal.ratioAtMost("end to end p99.9, ms", 1)));
        rows.add(BLOCKING.row("17", "replicated", REPLICATED_JMS, PerformanceGoal.ratioAtMost("send p50, ms", 1)));
        rows.addAll(overload());
        return rows;
    }

    /** The rows that run only if they are selected. */
    static List<TableRow> optional() {
        List<TableRow> rows = new ArrayList<>();
        rows.addAll(aheadOfAll("20", "fsync", List.of("epona", "kafka"), PROPERTIES, GROUPS, CONSUMERS, TRANSACTED));
        rows.addAll(aheadOfAll("21", "no fsync", NO_FSYNC, PROPERTIES, GROUPS, CONSUMERS, TRANSACTED));
        return rows;
    }

    private static List<TableRow> aheadOfAll(String number, String kind, List<String> providers, Load... loads) {
        PerformanceGoal sendLatency = PerformanceGoal.ratioAtMost("send p50, ms", 1);
        return Stream.of(loads)
                .map(load -> load.row(
                        number,
                        kind,
                        providers,
                        load == BLOCKING ? sendLatency : atLeast(1),
                        PerformanceGoal.ratioAtMost(P99, 1)))
                .toList();
    }

    /** The closed loop comes first, since the rates of the others are shares of its rate. */
    private static List<TableRow> curve() {
        return IntStream.of(100, 80, 50, 20, 5)
                .mapToObj(percent -> new Load(
                                Integer.toString(percent),
                                WINDOW_4096.work + ", at " + percent + " % of the provider's maximum",
                                WINDOW_4096.arguments + (percent == 100 ? "" : " --rate " + percent + "%"))
                        .row(CURVE, "fsync", FSYNC))
                .toList();
    }

    private static List<TableRow> overload() {
        PerformanceGoal quiet = PerformanceGoal.ratioAtMost("quiet queue p99, ms", 1);
        return List.of(
                WINDOW_256.row("18", "unthrottled", JMS, atLeast(10)),
                new Load("tx10", "transactions of 10", "--batch 10").row("18", "unthrottled", JMS, atLeast(6)),
                new Load("tx100", "transactions of 100", "--batch 100").row("18", "unthrottled", JMS, atLeast(10)),
                new Load(
                                "topic",
                                "durable topic with 50 subscribers, window 256",
                                "--topic --consumers 50 --window 256")
                        .row("18", "unthrottled", JMS, atLeast(12), PerformanceGoal.ratioAtMost(P99, 0.5)),
                new Load("nonpersistent", "non-persistent, plain send loop", "--non-persistent")
                        .row("18", "unthrottled", JMS, atLeast(10), PerformanceGoal.ratioAtMost(P99, 5)),
                new Load("durable", "durable flood, window 4,096", "--window 4096 --probe-rate 200")
                        .row("19", "quiet queue", JMS, quiet),
                new Load("nonpersistent", "non-persistent flood", "--non-persistent --probe-rate 200")
                        .row("19", "quiet queue", JMS, quiet));
    }

    private static PerformanceGoal atLeast(double times) {
        return PerformanceGoal.ratioAtLeast(RECEIVED, times);
    }
}
