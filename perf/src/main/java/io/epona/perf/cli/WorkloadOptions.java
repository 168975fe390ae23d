package io.epona.perf.cli;

import io.epona.perf.workload.BenchmarkDestinationSettings;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import io.epona.perf.workload.DurationSettings;
import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSizeDistribution;
import io.epona.perf.workload.ProducerSettings;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Command-line options that define a workload. */
final class WorkloadOptions {
    private static final int MS_PER_S = 1000;
    private static final double WARMUP_S = 5;
    private static final double MAX_WARMUP_S = 60;

    @Option(
            names = "--producers",
            defaultValue = "1",
            description = "Number of producers, each with its own connection (default: ${DEFAULT-VALUE}).")
    private int producers;

    @Option(
            names = "--consumers",
            defaultValue = "1",
            description = "Number of consumers, each with its own connection; on a topic each receives every message"
                    + " (default: ${DEFAULT-VALUE}).")
    private int consumers;

    @Option(
            names = "--rate",
            defaultValue = "0",
            description = "Open loop: total messages per second, whether or not the provider keeps up;"
                    + " 0: closed loop (default: ${DEFAULT-VALUE}).")
    private double rate;

    @Option(
            names = "--window",
            defaultValue = "0",
            description = "Send asynchronously with at most this many unconfirmed messages; 0: blocking sends (default:"
                    + " ${DEFAULT-VALUE}).")
    private int window;

    @Option(
            names = "--batch",
            defaultValue = "0",
            description = "Messages per transaction; consumers are transacted too, unless --ack says otherwise.")
    private int batch;

    @Option(
            names = "--xa",
            description = "Use XA transactions with two-phase commit; one message each unless --batch is set.")
    private boolean isXa;

    @Option(names = "--non-persistent", description = "Delivery mode NON_PERSISTENT.")
    private boolean isNonPersistent;

    @Option(
            names = "--in-flight",
            defaultValue = "-1",
            description = "Pause producers while this many messages are confirmed but not yet received; 0: no limit"
                    + " (default: 10000 in a closed loop, 0 in an open one).")
    private int inFlight;

    @Option(names = "--topic", description = "Topics instead of queues.")
    private boolean isTopic;

    @Option(
            names = {"--queues", "--destinations"},
            defaultValue = "1",
            description = "Number of queues or topics (default: ${DEFAULT-VALUE}).")
    private int destinationCount;

    @Option(
            names = "--size",
            defaultValue = "1024",
            description = "Body size in bytes: 1024, 100-2000, or a mix such as 200:90,64k:10 (default:"
                    + " ${DEFAULT-VALUE}).")
    private String size;

    @Option(
            names = "--body",
            defaultValue = "RANDOM",
            description =
                    "Body content: RANDOM bytes, which do not compress, or JSON TEXT (default: ${DEFAULT-VALUE}).")
    private MessageSettings.BodyContent body;

    @Option(
            names = "--priorities",
            split = ",",
            defaultValue = "4",
            description = "Priorities, used round-robin, such as 0,4,9 (default: ${DEFAULT-VALUE}).")
    private List<Integer> priorities;

    @Option(
            names = "--groups",
            defaultValue = "0",
            description = "Number of JMSXGroupID values, used round-robin; 0: none (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--hot-group",
            paramLabel = "PERCENT",
            defaultValue = "0",
            description = "With --groups: send this share of the messages to one group (default: ${DEFAULT-VALUE}).")
    private int hotPercent;

    @Option(
            names = "--partitioned",
            description = "The destinations are partitioned over shards: verify order within each group only.")
    private boolean isPartitioned;

    @Option(
            names = "--customers",
            defaultValue = "0",
            description = "Number of values of the property 'customer', used round-robin; 0: none (default:"
                    + " ${DEFAULT-VALUE}).")
    private int customers;

    @Option(
            names = "--properties",
            defaultValue = "0",
            description = "Number of further properties, strings and longs, which consumers also read (default:"
                    + " ${DEFAULT-VALUE}).")
    private int properties;

    @Option(
            names = "--selectors",
            description = "Give each consumer a selector that matches its share of the messages.")
    private boolean usesSelectors;

    @Option(
            names = "--ack",
            description =
                    "Acknowledgement mode: ${COMPLETION-CANDIDATES} (default: AUTO, or TRANSACTED with" + " --batch).")
    private Acknowledge acknowledge;

    @Option(
            names = "--consumer-batch",
            description = "Messages per consumer transaction or CLIENT acknowledgement (default: as --batch, or 100).")
    private Integer consumerBatch;

    @Option(names = "--receive", description = "Consume with receive() instead of a MessageListener.")
    private boolean usesReceive;

    @Option(
            names = "--backlog",
            description = "Start consumers after the producers have finished, and drain the backlog.")
    private boolean isBacklog;

    @Option(
            names = "--cut-every",
            paramLabel = "S",
            defaultValue = "0",
            description = "At this interval in seconds, disconnect one consumer for 7 seconds, long enough for Epona"
                    + " to requeue its messages. Requires transacted consumers. 0: never (default:"
                    + " ${DEFAULT-VALUE}).")
    private int cutIntervalS;

    @Option(
            names = "--probe-rate",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Also send N durable 1 KiB messages per second through a quiet queue, on separate connections, and report their latency; 0: none (default: ${DEFAULT-VALUE}).")
    private double probeRate;

    @Option(
            names = "--messages",
            defaultValue = "0",
            description = "Stop after this many messages; 0: no limit (default: ${DEFAULT-VALUE}).")
    private long messages;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Warm-up seconds, not measured; with --max-warmup, their minimum (default: 5).")
    private Double warmupS;

    @Option(
            names = "--max-warmup",
            paramLabel = "S",
            description =
                    "Continue the warm-up until the rate is steady, for at most this many seconds in all (default: 60, but no continuation if --warmup or --messages is given).")
    private Double maxWarmupS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "20",
            description = "Measured seconds (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Option(
            names = "--drain-timeout",
            paramLabel = "S",
            defaultValue = "20",
            description = "Seconds without a delivery before missing messages count as lost (default:"
                    + " ${DEFAULT-VALUE}).")
    private double drainS;

    /** Parses the options of one step of a command, separated by spaces. */
    static BenchmarkWorkload parse(String options) throws PerfCommandException {
        WorkloadOptions parsed = new WorkloadOptions();
        try {
            new CommandLine(parsed)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs(
                            options.isBlank() ? new String[0] : options.strip().split(" +"));
        } catch (ParameterException e) {
            throw new PerfCommandException(PerfExitCode.USAGE, e.getMessage() + ": step=" + options, e);
        }
        return parsed.toWorkload();
    }

    /** @throws PerfCommandException if a value is out of range or options conflict */
    BenchmarkWorkload toWorkload() throws PerfCommandException {
        return toWorkload(rate);
    }

    /** As {@link #toWorkload()}, at another rate. */
    BenchmarkWorkload toWorkload(double ratePerS) throws PerfCommandException {
        int transaction = isXa ? Math.max(1, batch) : batch;
        Acknowledge chosen =
                acknowledge == null ? transaction > 0 ? Acknowledge.TRANSACTED : Acknowledge.AUTO : acknowledge;
        boolean settlesItself = chosen == Acknowledge.CLIENT || chosen == Acknowledge.TRANSACTED;
        int settled = consumerBatch != null ? consumerBatch : transaction > 0 ? transaction : 100;
        int limit = inFlight >= 0 ? inFlight : ratePerS > 0 ? 0 : 10_000;
        try {
            return new BenchmarkWorkload(
                    new ProducerSettings(producers, ratePerS, window, transaction, !isNonPersistent, limit),
                    new ConsumerSettings(consumers, chosen, settled, !usesReceive && !settlesItself, usesSelectors),
                    new BenchmarkDestinationSettings(isTopic, destinationCount, isPartitioned),
                    new MessageSettings(
                            MessageSizeDistribution.parse(size),
                            priorities,
                            groups,
                            hotPercent,
                            customers,
                            properties,
                            body),
                    durations(),
                    isXa,
                    cutIntervalS,
                    probeRate);
        } catch (IllegalArgumentException e) {
            throw new PerfCommandException(PerfExitCode.USAGE, e.getMessage(), e);
        }
    }

    private DurationSettings durations() {
        double leastS = warmupS != null ? warmupS : maxWarmupS != null ? Math.min(WARMUP_S, maxWarmupS) : WARMUP_S;
        double mostS = maxWarmupS != null ? maxWarmupS : warmupS != null || messages > 0 ? leastS : MAX_WARMUP_S;
        return new DurationSettings(ms(leastS), ms(mostS), ms(durationS), messages, isBacklog, ms(drainS));
    }

    private static long ms(double s) {
        return Math.round(s * MS_PER_S);
    }
}
