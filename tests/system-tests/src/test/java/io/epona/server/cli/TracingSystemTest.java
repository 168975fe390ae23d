package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.EponaBroker;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** OpenTelemetry's own agent propagates a trace from a message's producer to its listener. */
@Full
class TracingSystemTest {
    private static final Path AGENT = Path.of("target/agent/opentelemetry-javaagent.jar");
    /** With all instrumentations enabled, the agent would take longer to start than the application runs. */
    private static final List<String> OPTIONS = List.of(
            "-javaagent:" + AGENT,
            "-XX:TieredStopAtLevel=1",
            "-Dotel.instrumentation.common.default-enabled=false",
            "-Dotel.instrumentation.jms.enabled=true",
            "-Dotel.traces.exporter=console",
            "-Dotel.metrics.exporter=none",
            "-Dotel.logs.exporter=none");
    /** How the agent writes a span into its log. */
    private static final Pattern SPAN = Pattern.compile(".*LoggingSpanExporter - 'orders (\\w+)' : (\\w{32}) .*");

    @Test
    void shouldPropagateATraceFromSenderToListener() throws Exception {
        assumeTrue(Files.exists(AGENT), "Maven has not fetched the agent: " + AGENT);
        Map<String, TreeSet<String>> traces = new TreeMap<>();
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                CliProcess application = CliProcess.startJvm(OPTIONS, TracedSample.class.getName(), broker.uri())) {
            assertEquals(0, application.exitCode(), application.err()::toString);
            for (String line : application.err()) {
                Matcher span = SPAN.matcher(line);
                if (span.matches()) {
                    traces.computeIfAbsent(span.group(1), _ -> new TreeSet<>()).add(span.group(2));
                }
            }
        }
        assertEquals(2, traces.getOrDefault("publish", new TreeSet<>()).size(), traces::toString);
        assertEquals(traces.get("publish"), traces.get("process"));
    }
}
