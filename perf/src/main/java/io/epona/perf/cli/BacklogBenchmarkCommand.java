package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import io.epona.perf.backlog.ColdBacklogBenchmark;
import io.epona.perf.backlog.TopicBacklogBenchmark;
import io.epona.perf.backlog.WrongDeliveryException;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.BrokerProcess;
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

/** The {@code backlog} command: measures a backlog that is not in the page cache, or one of many subscriptions. */
@Command(
        name = "backlog",
        sortOptions = false,
        description = "Measures Epona with a backlog that is not in memory (--cold), or with many offline"
                + " subscriptions (--topics).")
final class BacklogBenchmarkCommand implements Callable<Integer> {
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
            defaultValue = "1000000",
            description = "With --cold, the number of 1 KiB messages (default: ${DEFAULT-VALUE}).")
    private long messages;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "256m",
            description = "The broker's -Xmx (default: ${DEFAULT-VALUE}).")
    private String heap;

    @Option(
            names = "--cold",
            description = "Fill 50 queues in turn, and drain them after evicting the broker's files from the page"
                    + " cache. The baseline evicts nothing.")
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
            description = "Publish to offline subscriptions: on N topics with a tenth as many wildcard"
                    + " subscriptions, and on one topic with that tenth. The baselines have ten of each.")
    private int topics;

    @Mixin
    private OutputOptions output;

    private final Map<String, Object> figures = new LinkedHashMap<>();

    @Override
    public Integer call() throws Exception {
        ParseResult given = spec.commandLine().getParseResult();
        require(isCold != given.hasMatchedOption("--topics"), "choose --cold or --topics");
        require(
                isCold || Stream.of("--messages", "--rest").noneMatch(given::hasMatchedOption),
                "--messages and --rest require --cold");
        if (isCold) {
            measureCold();
        } else {
            measureTopics();
        }
        return PerfExitCode.DONE;
    }

    private void measureCold() throws Exception {
        require(messages >= 1, "messages=" + messages + " minimum=1");
        require(restS >= 0, "rest=" + restS + " minimum=0");
        Map<String, Object> provider = Map.of();
        for (boolean evicts : List.of(false, true)) {
            try (BenchmarkTarget opened = target.open(Map.of(), List.of("-Xmx" + heap))) {
                provider = opened.describe();
                var benchmark = new ColdBacklogBenchmark(
                        singleBroker(opened), opened.connector(false, "connectionsPerSocket=1"), evicts);
                figures.putAll(benchmark.run(messages, restS));
            } catch (WrongDeliveryException e) {
                throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, e.getMessage(), e);
            }
        }
        output.report("epona-perf-cold-backlog/1", spec, figures, provider, target.data());
    }

    private void measureTopics() throws Exception {
        int minimum = BASELINE_TOPICS * TOPICS_PER_SUBSCRIPTION;
        require(
                topics >= minimum && topics <= MAX_TOPICS,
                "topics=" + topics + " allowed=" + minimum + ".." + MAX_TOPICS);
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
}
