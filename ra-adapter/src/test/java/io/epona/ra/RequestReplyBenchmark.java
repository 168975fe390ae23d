package io.epona.ra;

import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.server.cli.EponaCli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Benchmarks the XA request-reply throughput and latency of a message-driven bean in WildFly, on {@code epona} or
 * {@code artemis}. Arguments: an empty directory, the provider, the bean's sessions, the seconds for each measurement,
 * and the requests per second for the latency measurement.
 */
final class RequestReplyBenchmark {
    private static final String POOL = "/subsystem=resource-adapters/resource-adapter=epona/connection-definitions=cf"
            + ":write-attribute(name=max-pool-size, value=60)\n";
    private static final double NS_IN_MS = 1e6;

    private RequestReplyBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        String provider = arguments[1];
        String sessions = arguments[2];
        int seconds = Integer.parseInt(arguments[3]);
        int perSecond = Integer.parseInt(arguments[4]);
        Path figures = RequestReplyServer.RESOURCES.resolve("figures");
        String descriptor = Files.readString(figures.resolve("ejb-jar.xml")).replace("SESSIONS", sessions);
        String instances = Files.readString(figures.resolve("instances.cli"));
        try (RequestReplyServer server =
                new RequestReplyServer(Path.of(arguments[0]).toAbsolutePath(), provider)) {
            server.start(
                    ApplicationServerDemoSettings.wildFly(EponaCli.class),
                    descriptor,
                    provider.equals("epona") ? POOL + instances : instances);
            RequestReplyLoad questions = server.questions();
            questions.measureRate(seconds);
            double rate = questions.measureRate(seconds);
            // Warm up again: idle threads run different code from saturated ones, and it is not compiled yet.
            questions.measureLatency(perSecond, seconds);
            Histogram latencies = questions.measureLatency(perSecond, seconds);
            System.out.printf(
                    Locale.ROOT,
                    "provider=%s sessions=%s answersPerSecond=%.0f p50Ms=%.1f p99Ms=%.1f%n",
                    provider,
                    sessions,
                    rate,
                    latencies.getValueAtPercentile(50) / NS_IN_MS,
                    latencies.getValueAtPercentile(99) / NS_IN_MS);
        }
    }
}
