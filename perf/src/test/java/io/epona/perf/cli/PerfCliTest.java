package io.epona.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.SampleResults;
import io.epona.protocol.Durability;
import io.epona.testing.Full;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands as a user gives them, against a broker of any provider. */
@Full
class PerfCliTest {
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final ClassLoader before = Thread.currentThread().getContextClassLoader();

    private EponaBroker broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .durability(Durability.OS)
                .port(0)
                .start();
    }

    @AfterEach
    void stopBroker() {
        broker.close();
        Thread.currentThread().setContextClassLoader(before);
    }

    private int perf(String... arguments) {
        return PerfCli.execute(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    }

    private int perfOnBroker(String command, String... further) {
        return perfOnBroker(EponaConnectionFactory.class, command, further);
    }

    private int perfOnBroker(Class<?> factory, String command, String... further) {
        List<String> arguments = new ArrayList<>(List.of(
                command,
                "--factory",
                factory.getName(),
                "--url",
                broker.uri(),
                "--data",
                directory.toString(),
                "--warmup",
                "0"));
        arguments.addAll(List.of(further));
        return perf(arguments.toArray(String[]::new));
    }

    @Test
    void shouldRunAndWriteAFullReport() throws Exception {
        Path json = directory.resolve("out/run.json");

        int code = perfOnBroker(
                "run", "--messages", "200", "--in-flight", "7", "--label", "mine", "--json", json.toString());

        assertEquals(0, code, err + " " + out);
        assertTrue(out.toString().contains("nothing lost, duplicated or reordered"), out.toString());
        assertTrue(err.toString().contains("end-to-end p50"), "live line: " + err);
        BenchmarkResult result = BenchmarkResult.read(json);
        assertEquals("mine", result.label());
        assertTrue(
                result.arguments().contains("--in-flight"), result.arguments().toString());
        assertEquals(7L, result.workload().get("inFlight"));
        assertTrue(result.machine().containsKey("fdatasync"), result.machine().toString());
        assertEquals(EponaConnectionFactory.class.getName(), result.provider().get("class"));
        assertEquals(result.sends().count(), countOf(directory.resolve("out/run.hlog"), "send"));
    }

    private static long countOf(Path log, String tag) throws Exception {
        long count = 0;
        try (HistogramLogReader reader = new HistogramLogReader(log.toFile())) {
            while (reader.hasNext()) {
                EncodableHistogram histogram = reader.nextIntervalHistogram();
                if (tag.equals(histogram.getTag())) {
                    count += ((org.HdrHistogram.Histogram) histogram).getTotalCount();
                }
            }
        }
        return count;
    }

    @Test
    void shouldReportAMissedRateInTheExitCode() {
        int code = perfOnBroker(
                "run",
                "--rate",
                "30000000",
                "--duration",
                "0.3",
                "--drain-timeout=2",
                "--quiet",
                "--json",
                directory.resolve("a.json").toString());

        assertEquals(4, code, err.toString());
        assertTrue(out.toString().contains("MISSED RATE: the schedule was 30,000,000/s"), out.toString());
    }

    @Test
    void shouldNotSetUpAnAlreadyRunningBroker() {
        assertEquals(2, perfOnBroker("run", "--set", "destinations.#.retentionMs=1"));
        assertTrue(err.toString().contains("leave out --url and --factory"), err.toString());
    }

    @Test
    void shouldMeasureAColdBacklogBesideAWarmOne() {
        int code = perf("backlog", "--cold", "--messages", "3001", "--rest", "0", "--data", directory.toString());

        assertEquals(0, code, err.toString());
        for (String figure : List.of(
                "warm, one queue: messages/s",
                "cold, selector: bytes read per byte",
                "cold, all queues: bystander max")) {
            assertTrue(out.toString().contains(figure), out.toString());
        }
    }

    @Test
    void shouldMeasureManyTopicsBesideTen() {
        int code = perf("backlog", "--topics", "200", "--data", directory.toString());

        assertEquals(0, code, err.toString());
        for (String figure : List.of(
                "10 topics, 10 wildcard subscriptions: CPU per publish",
                "200 topics, 20 wildcard subscriptions: start after a kill",
                "20 subscriptions of one topic: CPU per publish in quarter 4")) {
            assertTrue(out.toString().contains(figure), out.toString());
        }
    }

    @Test
    void shouldRejectBacklogOptionsThatWouldBeIgnored() {
        assertEquals(2, perf("backlog", "--topics", "99"));
        assertEquals(2, perf("backlog", "--topics", "100", "--cold"));
        assertEquals(2, perf("backlog", "--topics", "100", "--rest", "1"));
        assertEquals(2, perf("backlog"));
        assertEquals(2, perf("backlog", "--cold", "--rest", "-1"));
    }

    @Test
    void shouldRejectADirectoryThatIsNoCheckout() {
        assertEquals(1, perf("run", "--epona", directory.toString()));
        assertTrue(err.toString().contains("not a built checkout"), err.toString());
    }

    @Test
    void shouldCompareIdiomsWithAPeer() throws Exception {
        Path json = directory.resolve("idioms.json");

        int code = perfOnBroker(
                "idioms",
                "--peers=epona-os?prefetchMessages=7",
                "--rows=connection-per-send",
                "--variant=send?compression=lz4",
                "--rtt-us=100",
                "--broker-warmup=0",
                "--duration=0.02",
                "--json=" + json);

        assertEquals(0, code, err + " " + out);
        assertEquals(3, out.toString().lines().count(), out.toString());
        String result = Files.readString(json);
        assertTrue(result.contains("addedRoundTripUs") && result.contains("ratesPerS"), result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--rtt-us", "--sync-us"})
    void shouldDelayEverySend(String option) throws Exception {
        assumeTrue(option.equals("--rtt-us") || Files.isExecutable(Path.of("/usr/bin/cc")), "needs a C compiler");
        Path json = directory.resolve("delayed.json");

        int code =
                perf("run", option + "=50000", "--messages=9", "--warmup=0", "--data=" + directory, "--json=" + json);

        assertEquals(0, code, err + " " + out);
        // A busy machine cannot violate a lower bound.
        assertTrue(BenchmarkResult.read(json).sends().p50Ns() >= 50_000_000, out.toString());
    }

    @Test
    void shouldRejectADelayThatItCannotApply() {
        assertEquals(2, perfOnBroker("run", "--sync-us=1"));
        assertEquals(1, perf("run", "--sync-us=1", "--provider=artemis-aio", "--data=" + directory));
        assertEquals(1, perf("run", "--sync-us=1", "--data=" + directory.resolve("with space")));
        assertEquals(1, perf("run", "--rtt-us=1", "--url=" + broker.uri() + ",127.0.0.1:" + Ports.next()));

        List<String> lines = err.toString().lines().toList();
        assertEquals(
                3, lines.stream().filter(line -> line.contains("fsync delay")).count(), err.toString());
        assertTrue(lines.get(3).contains("one address"), err.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "idioms --rows=nothing",
                "idioms --peers=kafka",
                "idioms --scale=0",
                "idioms --rounds=0",
                "idioms --duration=-1",
                "idioms --rtt-us=-1",
                "appserver --rows=nothing",
                "appserver --sessions=16",
                "appserver --rounds=0",
                "appserver --duration=-1",
                "latency --rate=0",
                "latency --duration=0"
            })
    void shouldRejectBadOptionsOfAComparison(String command) {
        assertEquals(2, perf(command.split(" ")), err.toString());
    }

    @Test
    void shouldPlotLatencyBesideTheFloor() throws Exception {
        int code = perf(
                "latency",
                "--providers=epona",
                "--rate=200",
                "--rounds=2",
                "--warmup=0",
                "--duration=1",
                "--data=" + directory,
                "--out=" + directory);

        // Whether a busy machine sustains the rate is a matter of time.
        assertTrue(code == PerfExitCode.DONE || code == PerfExitCode.MISSED_RATE, err + " " + out);
        String table = Files.readString(directory.resolve("latency.md"));
        assertTrue(table.contains("| epona, send |") && table.contains("| 400 |"), table);
        assertTrue(Files.readString(directory.resolve("latency.svg")).contains(">floor<"));
    }

    @Test
    void shouldFindASustainableRate() {
        int code =
                perfOnBroker("find-max", "--rate", "100", "--duration", "0.2", "--p99", "10000", "--precision", "1000");

        assertEquals(0, code, err.toString());
        assertTrue(out.toString().contains("highest rate with p99 <= 10000.0 ms: "), out.toString());
    }

    @Test
    void shouldMeasureXaTransactions() throws Exception {
        Path json = directory.resolve("xa.json");

        int code = perfOnBroker(
                EponaXAConnectionFactory.class, "run", "--xa", "--messages", "50", "--json", json.toString());

        assertEquals(0, code, err.toString());
        assertTrue(out.toString().contains("50 sent"), out.toString());
        assertTrue(Files.readString(json).contains("\"xa\" : true"), Files.readString(json));
    }

    @Test
    void shouldReportMissingXaSupport() {
        assertEquals(1, perf("run", "--provider", "rabbitmq", "--url", "amqp://127.0.0.1:1", "--xa"));
        assertTrue(err.toString().contains("has no XA"), err.toString());
    }

    @Test
    void shouldPrintAOneLineError() {
        assertEquals(2, perf("run", "--producers", "0"));
        assertEquals(2, perf("run", "--nothing"));
        assertEquals(1, perf("run", "--provider", "nobody"));
        assertEquals(1, perf("run", "--provider", "rabbitmq", "--url", "amqp://x", "--factory", "y") - 1);
        assertTrue(err.toString().contains("producers=0 allowed=1..10000"), err.toString());
        assertTrue(err.toString().contains("unknown provider: name=nobody"), err.toString());
        assertEquals(4, err.toString().lines().count(), err.toString());
    }

    @Test
    void shouldCompareResultsInOnePage() throws Exception {
        SampleResults.of("a", 100, 1_000_000).writeTo(directory.resolve("a.json"));
        SampleResults.of("b", 300, 500_000).writeTo(directory.resolve("b.json"));
        Path html = directory.resolve("page.html");

        int code = perf(
                "compare",
                directory.resolve("a.json").toString(),
                directory.resolve("b.json").toString(),
                "--html",
                html.toString());

        assertEquals(0, code, err.toString());
        assertTrue(out.toString().contains("(3.00)"), out.toString());
        assertTrue(Files.readString(html).contains("<svg"));
    }

    @Test
    void shouldMeasureLimits() throws Exception {
        Path json = directory.resolve("limits.json");

        assertEquals(
                0,
                perf("limits", "--duration", "0.02", "--data", directory.toString(), "--json", json.toString()),
                err.toString());
        assertTrue(out.toString().contains("the same in a new file"), out.toString());
        assertTrue(out.toString().contains("loopback round trip of 1 KiB"), out.toString());
        assertFalse(out.toString().contains("polled"), out.toString());
        assertTrue(Files.exists(json));
    }

    @Test
    void shouldMeasureAPolledRoundTripOnRequest() {
        assertEquals(
                0, perf("limits", "--busy-poll", "--duration", "0.02", "--data", directory.toString()), err.toString());
        assertTrue(out.toString().contains("polled round trip of 1 KiB"), out.toString());
    }

    @Test
    void shouldListProvidersAndRows() {
        assertEquals(0, perf("providers"));
        assertEquals(0, perf("table", "--list"));
        assertTrue(out.toString().contains("artemis-best"), out.toString());
        assertTrue(out.toString().contains("9-heap"), out.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "file/result.json"})
    void shouldRejectAnUnwritableResultBeforeItMeasures(String name) throws Exception {
        Files.createFile(directory.resolve("file"));

        assertEquals(1, perfOnBroker("idioms", "--json", directory.resolve(name).toString()));

        assertTrue(err.toString().startsWith("perf: cannot write: file=" + directory.resolve(name)), err::toString);
    }

    @Test
    void shouldNotQuoteAPasswordThatIsGivenAsAnArgument() {
        assertEquals(2, perf("run", "--password", "s3cret"));

        assertTrue(err.toString().contains("--password-file") && !err.toString().contains("s3cret"), err::toString);
    }

    @Test
    void shouldSayThatTheWarmUpHasTakenAllMessages() {
        String json = directory.resolve("run.json").toString();

        perf("run", "--url", broker.uri(), "--messages", "3", "--warmup", "60", "--json", json);

        assertTrue(out.toString().contains("NOTHING MEASURED"), out + " " + err);
    }
}
