package io.epona.perf.cli;

import io.epona.harness.Ports;
import io.epona.perf.load.DestinationPreloader;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.workload.MessageSettings;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code search} command: measures the latency of message searches. */
@Command(
        name = "search",
        sortOptions = false,
        description = "Starts an Epona broker, fills a queue, and measures how long the HTTP API takes"
                + " to find one message by id and ten by an indexed property. Then measures a consumer that"
                + " selects ten by that property.")
final class SearchBenchmarkCommand implements Callable<Integer> {
    private static final String PROPERTY = MessageSettings.CUSTOMER;
    private static final int PER_CUSTOMER = 10;
    private static final int CONSUMERS = 5;
    private static final double NS_PER_MS = 1e6;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private OutputOptions output;

    @Option(
            names = "--messages",
            defaultValue = "10000000",
            description = "Number of messages in the queue, with empty bodies (default: ${DEFAULT-VALUE}).")
    private long messages;

    @Option(
            names = "--searches",
            defaultValue = "200",
            description = "Searches of each kind (default: ${DEFAULT-VALUE}).")
    private int searches;

    @Option(
            names = "--settle",
            paramLabel = "S",
            defaultValue = "30",
            description = "Seconds to wait for indexing before the first search (default: ${DEFAULT-VALUE}).")
    private double settleS;

    private final HttpClient client = HttpClient.newHttpClient();

    @Override
    public Integer call() throws Exception {
        if (messages < PER_CUSTOMER * (long) searches || searches < 1) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "value not allowed: messages=" + messages + " searches=" + searches
                            + " allowed=at least ten messages per search",
                    null);
        }
        int port = Ports.next();
        long customers = messages / PER_CUSTOMER;
        Map<String, Object> figures = new LinkedHashMap<>();
        try (BenchmarkTarget opened = target.open(
                Map.of("http.port", Integer.toString(port), "destinations.#.indexedProperties", PROPERTY))) {
            List<String> ids = DestinationPreloader.fill(
                    opened.connector(false),
                    session -> session.createQueue("perf_stock"),
                    (session, number) -> {
                        Message message = session.createMessage();
                        message.setLongProperty(PROPERTY, number % customers);
                        return message;
                    },
                    customers * PER_CUSTOMER,
                    searches);
            LockSupport.parkNanos((long) (settleS * TimeUnit.SECONDS.toNanos(1)));
            Histogram byId = new Histogram(3);
            Histogram byProperty = new Histogram(3);
            for (int i = 0; i < searches; i++) {
                String customer = PROPERTY + " = " + customers / searches * i;
                byId.recordValue(find(port, "id", ids.get(i), 1));
                byProperty.recordValue(find(port, "selector", customer, PER_CUSTOMER));
            }
            add(figures, "by id", byId);
            add(figures, "by property", byProperty);
            add(figures, "by a consumer", consume(opened.connector(false), customers));
            output.report("epona-perf-search/1", spec, figures, opened.describe(), target.data());
        }
        return PerfExitCode.DONE;
    }

    private static void add(Map<String, Object> figures, String what, Histogram histogram) {
        figures.put(what + " p50, ms", histogram.getValueAtPercentile(50) / NS_PER_MS);
        figures.put(what + " p99, ms", histogram.getValueAtPercentile(99) / NS_PER_MS);
        figures.put(what + " max, ms", histogram.getMaxValue() / NS_PER_MS);
    }

    /** Times consumers, one at a time, that each select the messages of one of the last customers. */
    private static Histogram consume(ConnectionSupplier connector, long customers) throws Exception {
        Histogram times = new Histogram(3);
        try (Connection connection = connector.connect();
                Session session = connection.createSession()) {
            connection.start();
            for (long customer = Math.max(0, customers - CONSUMERS); customer < customers; customer++) {
                long startNs = System.nanoTime();
                receiveAll(session, PROPERTY + " = " + customer);
                times.recordValue(System.nanoTime() - startNs);
            }
        }
        return times;
    }

    private static void receiveAll(Session session, String selector) throws JMSException, PerfCommandException {
        try (MessageConsumer consumer = session.createConsumer(session.createQueue("perf_stock"), selector)) {
            for (int i = 0; i < PER_CUSTOMER; i++) {
                if (consumer.receive(TIMEOUT.toMillis()) == null) {
                    throw new PerfCommandException(
                            PerfExitCode.NOT_VERIFIED,
                            "too few messages received: selector=" + selector + " count=" + i,
                            null);
                }
            }
        }
    }

    /** Returns the duration of the request in nanoseconds. */
    private long find(int port, String key, String value, int expected)
            throws IOException, InterruptedException, PerfCommandException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/api/messages/find?destination=queue://perf_stock&" + key
                + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
        long startNs = System.nanoTime();
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
        long tookNs = System.nanoTime() - startNs;
        if (!response.body().replace(" ", "").contains("\"total\":" + expected + ",")) {
            throw new PerfCommandException(
                    PerfExitCode.NOT_VERIFIED,
                    "unexpected number of search results: " + key + "=" + value + " expected=" + expected + " answer="
                            + response.body(),
                    null);
        }
        return tookNs;
    }
}
