package io.epona.perf.cli;

import io.epona.perf.backlog.ColdBacklogBenchmark;
import io.epona.perf.backlog.TopicBacklogBenchmark;
import io.epona.perf.backlog.WrongDeliveryException;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.BrokerProcess;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The {@code backlog} command: measures a backlog that is paged to disk, beside one that stays in the heap. */
@Command(
        name = "backlog",
        sortOptions = false,
        description =
                "Fills one queue of Epona, restarts the broker after a kill and after a graceful shutdown, and drains"
                        + " the queue. The baseline is a shorter backlog on a broker that does not page.")
final class BacklogBenchmarkCommand implements Callable<Integer> {
    private static final String QUEUE = "perf_backlog";
    private static final long RECEIVE_MS = 60_000;
    private static final int SIZE = 100;
    /** Messages per transaction. */
    private static final int BATCH = 1_000;

    private static final Map<String, String> UNPAGED = Map.of("limits.queueCache", Long.toString(1L << 50));
    /** A heap with room for the baseline: 48 bytes per message in a budget of half of it, and a base. */
    private static final long BASELINE_HEAP_PER_MESSAGE = 128;

    private static final long BASELINE_HEAP = 256L << 20;

    private static final long COLD_MESSAGES = 1_000_000;

    private static final int BASELINE_TOPICS = 10;
    private static final int MAX_TOPICS = 500_000;
    private static final int TOPICS_PER_SUBSCRIPTION = 10;
    private static final int MESSAGES_PER_TOPIC = 10;
    private static final int FAN_OUT_MESSAGES = 1_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Option(
            names = "--messages",
            paramLabel = "N",
            defaultValue = "100000000",
            description = "Number of 100-byte messages (default: ${DEFAULT-VALUE}).")
    private long messages;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "256m",
            description = "The broker's -Xmx (default: ${DEFAULT-VALUE}).")
    private String heap;

    @Option(
            names = "--baseline",
            paramLabel = "N",
            defaultValue = "20000000",
            description = "Number of messages of the baseline (default: ${DEFAULT-VALUE}).")
    private long baselineMessages;

    @Option(
            names = "--cold",
            description = "Instead, fill 50 queues in turn with a million messages of 1 KiB, or --messages, and drain"
                    + " them after evicting the broker's files from the page cache. The baseline evicts nothing.")
    private boolean isCold;

    @Option(
            names = "--rest",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "With --cold, the pause between filling and draining (default: ${DEFAULT-VALUE}).")
    private int restS;

    @Option(
            names = "--topics",
            paramLabel = "N",
            description = "Instead, publish to offline subscriptions: on N topics with a tenth as many wildcard"
                    + " subscriptions, and on one topic with that tenth. The baselines have ten of each.")
    private int topics;

    @Mixin
    private OutputOptions output;

    private final Map<String, Object> figures = new LinkedHashMap<>();

    @Override
    public Integer call() throws Exception {
        if (messages < 1 || baselineMessages < 1) {
            throw new PerfCommandException(PerfExitCode.USAGE, "--messages and --baseline must be at least 1", null);
        }
        ParseResult given = spec.commandLine().getParseResult();
        if (given.hasMatchedOption(isCold ? "--baseline" : "--rest")) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE, "--rest requires --cold, which excludes --baseline", null);
        } else if (restS < 0) {
            throw new PerfCommandException(PerfExitCode.USAGE, "--rest must be at least 0", null);
        } else if (given.hasMatchedOption("--topics")) {
            measureTopics(given);
            return PerfExitCode.DONE;
        } else if (isCold) {
            measureCold(given.hasMatchedOption("--messages") ? messages : COLD_MESSAGES);
            return PerfExitCode.DONE;
        }
        long baselineHeap = BASELINE_HEAP + BASELINE_HEAP_PER_MESSAGE * baselineMessages;
        try (BenchmarkTarget opened = target.open(UNPAGED, List.of("-Xmx" + baselineHeap))) {
            measure("baseline", opened, baselineMessages);
        }
        Map<String, Object> provider;
        try (BenchmarkTarget opened = target.open(Map.of(), List.of("-Xmx" + heap))) {
            provider = opened.describe();
            measure("paged", opened, messages);
        }
        output.report("epona-perf-backlog/1", spec, figures, provider, target.data());
        return PerfExitCode.DONE;
    }

    private void measureCold(long count) throws Exception {
        Map<String, Object> provider = Map.of();
        for (boolean evicts : List.of(false, true)) {
            try (BenchmarkTarget opened = target.open(Map.of(), List.of("-Xmx" + heap))) {
                provider = opened.describe();
                var benchmark = new ColdBacklogBenchmark(
                        singleBroker(opened), opened.connector(false, "connectionsPerSocket=1"), evicts);
                figures.putAll(benchmark.run(count, restS));
            } catch (WrongDeliveryException e) {
                throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, e.getMessage(), e);
            }
        }
        output.report("epona-perf-cold-backlog/1", spec, figures, provider, target.data());
    }

    private void measureTopics(ParseResult given) throws Exception {
        if (topics < BASELINE_TOPICS * TOPICS_PER_SUBSCRIPTION
                || topics > MAX_TOPICS
                || Stream.of("--cold", "--messages", "--baseline").anyMatch(given::hasMatchedOption)) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "--topics must be 100 to 500000, and excludes --cold, --messages and --baseline",
                    null);
        }
        int subscriptions = topics / TOPICS_PER_SUBSCRIPTION;
        int count = MESSAGES_PER_TOPIC * topics;
        measureTopics(each -> each.runWildcards(BASELINE_TOPICS, BASELINE_TOPICS, count));
        measureTopics(each -> each.runWildcards(topics, subscriptions, count));
        measureTopics(each -> each.runFanOut(BASELINE_TOPICS, FAN_OUT_MESSAGES));
        Map<String, Object> provider = measureTopics(each -> each.runFanOut(subscriptions, FAN_OUT_MESSAGES));
        output.report("epona-perf-topics/1", spec, figures, provider, target.data());
    }

    @FunctionalInterface
    private interface TopicWorkload {
        Map<String, Object> run(TopicBacklogBenchmark benchmark) throws Exception;
    }

    /** Returns the description of the provider. */
    private Map<String, Object> measureTopics(TopicWorkload workload) throws Exception {
        try (BenchmarkTarget opened = target.open(Map.of(), List.of("-Xmx" + heap))) {
            figures.putAll(workload.run(new TopicBacklogBenchmark(singleBroker(opened), opened.connector(false))));
            return opened.describe();
        } catch (WrongDeliveryException e) {
            throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, e.getMessage(), e);
        }
    }

    private static BrokerProcess singleBroker(BenchmarkTarget opened) throws PerfCommandException {
        return opened.broker()
                .filter(started -> started.nodeCount() == 1)
                .orElseThrow(() -> new PerfCommandException(
                        PerfExitCode.USAGE, "backlog requires a single broker started by the harness", null));
    }

    private void measure(String name, BenchmarkTarget opened, long count) throws Exception {
        BrokerProcess broker = singleBroker(opened);
        figures.put(name + ": sent/s", fill(opened.connector(false).connect(), count));
        figures.put(name + ": start after a kill, ms", broker.restart(true));
        figures.put(name + ": start after a shutdown, ms", broker.restart(false));
        figures.put(name + ": received/s", drain(opened.connector(false).connect(), count));
    }

    private static double fill(Connection connection, long count) throws JMSException {
        try (connection) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
            byte[] padding = new byte[SIZE - Long.BYTES];
            long startNs = System.nanoTime();
            for (long id = 1; id <= count; id++) {
                BytesMessage message = session.createBytesMessage();
                message.writeLong(id);
                message.writeBytes(padding);
                producer.send(message);
                if (id % BATCH == 0 || id == count) {
                    session.commit();
                }
            }
            return perSecond(count, startNs);
        }
    }

    private static double drain(Connection connection, long count) throws JMSException, PerfCommandException {
        try (connection) {
            connection.start();
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
            long startNs = System.nanoTime();
            for (long id = 1; id <= count; id++) {
                if (!(consumer.receive(RECEIVE_MS) instanceof BytesMessage message) || message.readLong() != id) {
                    throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, "message is missing: id=" + id, null);
                } else if (id % BATCH == 0 || id == count) {
                    session.commit();
                }
            }
            double rate = perSecond(count, startNs);
            if (consumer.receiveNoWait() != null) {
                throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, "more messages arrived than were sent", null);
            }
            return rate;
        }
    }

    private static double perSecond(long count, long startNs) {
        return count * 1e9 / (System.nanoTime() - startNs);
    }
}
