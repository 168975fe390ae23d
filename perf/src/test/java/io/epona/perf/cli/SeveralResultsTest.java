package io.epona.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.EponaBroker;
import io.epona.perf.result.BenchmarkResult;
import io.epona.testing.Extended;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that put several measurements side by side. */
@Extended
class SeveralResultsTest {
    @TempDir
    private Path directory;

    private final StringWriter output = new StringWriter();

    private int perf(String words) {
        return PerfCli.execute(new PrintWriter(output, true), new PrintWriter(output, true), words.split(" "));
    }

    private String compare(String firstLoad, String secondLoad) {
        String run = "run --factory " + InMemoryDriver.class.getName() + " --url plain --warmup 0 --data " + directory
                + " --json ";
        assertEquals(0, perf(run + directory + "/before.json " + firstLoad), output::toString);
        assertEquals(0, perf(run + directory + "/after.json " + secondLoad), output::toString);
        output.getBuffer().setLength(0);
        assertEquals(
                0,
                perf("compare " + directory + "/before.json " + directory + "/after.json --html " + directory
                        + "/page.html"));
        return output.toString();
    }

    @Test
    void shouldSayThatTheLoadsDifferAndTellEqualLabelsApart() throws IOException {
        String text = compare("--messages 5", "--messages 5 --size 100 --window 8");

        String warning = "DIFFERENT LOADS: the ratios include the effect of window=0 / 8, sizes=1024 / 100";
        assertTrue(text.matches("(?s) +before +after\\R.*") && text.contains(warning), text);
        assertTrue(Files.readString(directory.resolve("page.html")).contains(warning));
    }

    @Test
    void shouldNotTakeAnotherLengthForAnotherLoad() {
        assertFalse(compare("--messages 5", "--messages 9 --duration 3").contains("DIFFERENT"), output::toString);
    }

    @Test
    void shouldPlotSeveralRunningBrokersWithAnotherSize() throws Exception {
        try (EponaBroker first = EponaBroker.builder().inMemory().port(0).start();
                EponaBroker second = EponaBroker.builder().inMemory().port(0).start()) {
            // The third has another client, which the first two must not get.
            int code =
                    perf("latency --url " + first.uri() + " --url " + second.uri() + " --url other://host:1 --factory "
                            + InMemoryDriver.class.getName()
                            + " --size 64k --rate 50 --warmup 0 --duration 0.2 --rounds 1 --data "
                            + directory + " --out " + directory);

            // Whether a busy machine sustains the rate is a matter of time.
            assertTrue(code == PerfExitCode.DONE || code == PerfExitCode.MISSED_RATE, output::toString);
            for (String file : List.of("latency.md", "latency.svg", "latency-over-time.svg", "latency.html")) {
                String text = Files.readString(directory.resolve(file));
                for (String part : List.of(
                        "epona 127.0.0.1:" + first.port(),
                        "epona 127.0.0.1:" + second.port(),
                        "InMemoryDriver host:1",
                        "64 KiB")) {
                    assertTrue(text.contains(part), () -> file + " lacks " + part + ": " + text);
                }
            }
            BenchmarkResult result =
                    BenchmarkResult.read(directory.resolve("epona-127.0.0.1-" + second.port() + "-1.json"));
            assertEquals("64k", result.workload().get("sizes"));
            assertFalse(result.seconds().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"run --url --messages 1", "latency --url", "latency --url --url epona://127.0.0.1:1"})
    void shouldNotStartABrokerForAUrlWithoutAValue(String words) {
        assumeTrue(System.getenv("EPONA_URL") == null, "EPONA_URL is set");

        assertEquals(
                PerfExitCode.USAGE,
                perf(words + " --data " + directory + (words.startsWith("run") ? "" : " --out " + directory)),
                output::toString);
        assertTrue(output.toString().contains("--url needs a value"), output::toString);
    }

    @Test
    void shouldNotCallMessagesLostThatWereSentBeforeAFailure() {
        int code = perf("run --factory " + InMemoryDriver.class.getName()
                + " --url pause:5:0:fail --backlog --messages 20 --warmup 0" + " --data " + directory + " --json "
                + directory + "/run.json");

        assertEquals(PerfExitCode.NOT_VERIFIED, code, output::toString);
        assertTrue(output.toString().contains("received=5 lost=0"), output::toString);
    }

    @Test
    void shouldRejectSeveralUrlsInOtherCommands() {
        assertEquals(
                PerfExitCode.USAGE, perf("run --url epona://127.0.0.1:1 --url epona://127.0.0.1:2"), output::toString);
    }
}
