package io.epona.perf.cli;

import io.epona.perf.driver.jms.JmsBenchmarkDriver;
import io.epona.perf.load.DestinationPreloader;
import io.epona.perf.load.LoadMeasurement;
import io.epona.perf.load.RawMeasurements;
import io.epona.perf.load.ReplayLoad;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.workload.BenchmarkDestinationSettings;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.DurationSettings;
import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSizeDistribution;
import io.epona.perf.workload.ProducerSettings;
import jakarta.jms.BytesMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code replay} command: measures replay throughput and its effect on the latency of live traffic. */
@Command(
        name = "replay",
        sortOptions = false,
        description = "Starts an Epona broker and fills a topic with retained messages. Measures how fast a"
                + " subscriber replays the whole history, repeatedly, on an otherwise idle broker. Then"
                + " measures durable"
                + " messages at a fixed rate on a queue, first alone, then during such a replay.")
final class ReplayBenchmarkCommand implements Callable<Integer> {
    private static final String TOPIC = "perf_past";
    private static final double NS_PER_MS = 1e6;
    private static final int MS_PER_S = 1000;
    private static final int PRODUCERS = 4;
    private static final int DRAIN_MS = 10_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private OutputOptions output;

    @Option(
            names = "--messages",
            defaultValue = "1000000",
            description = "Number of messages in the topic (default: ${DEFAULT-VALUE}).")
    private long messages;

    @Option(names = "--size", defaultValue = "1024", description = "Body size in bytes (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--rate",
            defaultValue = "1000",
            description = "Messages per second on the queue (default: ${DEFAULT-VALUE}).")
    private double rate;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "15",
            description = "Warm-up seconds before each measurement (default: ${DEFAULT-VALUE}).")
    private double warmupS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "20",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Override
    public Integer call() throws Exception {
        Map<String, Object> figures = new LinkedHashMap<>();
        try (BenchmarkTarget opened = target.open(Map.of("destinations." + TOPIC + ".retentionMs", "86400000"))) {
            // On a shared socket, the replay would block the live traffic (head-of-line blocking).
            ConnectionSupplier connector = opened.connector("connectionsPerSocket=1");
            byte[] body = new byte[size];
            DestinationPreloader.fill(
                    connector,
                    session -> session.createTopic(TOPIC),
                    (session, _) -> {
                        BytesMessage message = session.createBytesMessage();
                        message.writeBytes(body);
                        return message;
                    },
                    messages,
                    0);
            String past = TOPIC + "?from=start";
            try (ReplayLoad replayer = new ReplayLoad(connector, past, messages)) {
                figures.put("replayed/s", replayer.stopAfter(Math.round((warmupS + durationS) * MS_PER_S)));
            }
            RawMeasurements alone = live(connector, 1);
            RawMeasurements beside;
            try (ReplayLoad replayer = new ReplayLoad(connector, past, messages)) {
                beside = live(connector, 2);
                figures.put("replayed/s, beside others", replayer.stop());
            }
            add(figures, "send", alone.sends(), beside.sends());
            add(figures, "end to end", alone.deliveries(), beside.deliveries());
            output.report("epona-perf-replay/1", spec, figures, opened.describe(), target.data());
            return alone.throughput().isMissed() || beside.throughput().isMissed()
                    ? PerfExitCode.MISSED_RATE
                    : PerfExitCode.DONE;
        }
    }

    private RawMeasurements live(ConnectionSupplier connector, int number) throws Exception {
        BenchmarkWorkload workload = new BenchmarkWorkload(
                new ProducerSettings(PRODUCERS, rate, 0, 0, true, 0),
                new ConsumerSettings(1, ConsumerSettings.Acknowledge.AUTO, 1, true, false),
                new BenchmarkDestinationSettings(false, 1),
                new MessageSettings(MessageSizeDistribution.parse("1024"), List.of(4), 0),
                new DurationSettings(
                        Math.round(warmupS * MS_PER_S), Math.round(durationS * MS_PER_S), 0, false, DRAIN_MS),
                false,
                0);
        return new LoadMeasurement(new JmsBenchmarkDriver(connector::connect), workload, number, List.of(), _ -> {})
                .run();
    }

    private static void add(Map<String, Object> figures, String what, Histogram alone, Histogram beside) {
        for (double percentile : new double[] {50, 99}) {
            double before = alone.getValueAtPercentile(percentile) / NS_PER_MS;
            double during = beside.getValueAtPercentile(percentile) / NS_PER_MS;
            String name = what + " p" + Math.round(percentile);
            figures.put(name + ", ms, alone", before);
            figures.put(name + ", ms, during the replay", during);
            figures.put(name + ", ratio", during / before);
        }
    }
}
