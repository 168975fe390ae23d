package io.epona.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import io.epona.testing.Extended;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The percentiles of a provider whose pauses are known. They are compared with lower bounds only, which a busy machine
 * cannot violate.
 */
@Extended
class ScriptedPauseTest {
    private static final long MS = 1_000_000;

    @TempDir
    Path directory;

    private final StringWriter output = new StringWriter();

    private int perf(String words) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ")));
        arguments.addAll(List.of("--factory", InMemoryDriver.class.getName(), "--data", directory.toString()));
        return PerfCli.execute(
                new PrintWriter(output, true), new PrintWriter(output, true), arguments.toArray(String[]::new));
    }

    /** Sends 1,000 messages in a second. The last 100 wait for a pause that lasts for half a second beyond the end. */
    private BenchmarkResult pauseAcrossTheEnd(String options) throws IOException {
        Path json = directory.resolve("run.json");
        int code = perf("run --url pause:900:600 --rate 1000 --warmup 0 --duration 1 " + options + " --json " + json);
        assertEquals(PerfExitCode.MISSED_RATE, code, output::toString);
        return BenchmarkResult.read(json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--window 0", "--window 8"})
    void shouldMeasureEveryMessageThatWasDue(String options) throws IOException {
        BenchmarkResult result = pauseAcrossTheEnd(options);

        assertEquals(1_000, result.deliveryCheck().received());
        for (LatencySummary latencies : List.of(result.sends(), result.deliveries())) {
            assertEquals(1_000, latencies.count());
            assertTrue(latencies.histogram().getValueAtPercentile(90.1) >= 500 * MS, output::toString);
            assertTrue(latencies.p99Ns() >= 585 * MS && latencies.maxNs() >= 600 * MS, output::toString);
        }
    }

    @Test
    void shouldPoolTheRoundsAndKeepOneThatMissedItsRate() throws IOException {
        // Only the first round is without a warm-up, so that the pause falls into its measured interval alone.
        int code = perf("latency --url pause:450:300 --rate 1000 --warmup 0 --duration 0.5 --out " + directory);

        assertEquals(PerfExitCode.MISSED_RATE, code, output::toString);
        String table = Files.readString(directory.resolve("latency.md"));
        String[] cells = table.lines()
                .filter(line -> line.contains(", send |"))
                .findFirst()
                .orElseThrow()
                .split(" ?\\| ?");
        assertTrue(Double.parseDouble(cells[4]) >= 250, "the p99 of 1,500 is among the 50 that waited: " + table);
        assertEquals(List.of("-", "-"), List.of(cells[5], cells[6]), table);
        assertTrue(Double.parseDouble(cells[7]) >= 299, table);
        assertEquals("1,500", cells[8], table);
        for (String text : List.of(table, Files.readString(directory.resolve("latency.svg")))) {
            assertTrue(
                    text.contains("1,000 persistent messages of 1 KiB per second") && text.contains(" CPUs ("), text);
            assertTrue(text.contains("round 1: MISSED RATE"), text);
        }
    }

    @Test
    void shouldMeasureTheMessagesThatWaitedForAFailedSend() throws IOException {
        Path json = directory.resolve("run.json");

        int code = perf("run --url pause:400:300:fail --rate 1000 --warmup 0 --duration 0.5 --json " + json);

        assertEquals(PerfExitCode.NOT_VERIFIED, code, output::toString);
        LatencySummary sends = BenchmarkResult.read(json).sends();
        assertEquals(500, sends.count());
        assertTrue(sends.maxNs() >= 299 * MS, output::toString);
    }

    @Test
    void shouldKeepToTheRateWhileItWarmsUpARunningBroker() throws IOException {
        perf("latency --url pause:0:0 --rate 100 --warmup 0.4 --duration 0.2 --rounds 1 --out " + directory);

        long sent = BenchmarkResult.read(directory.resolve("InMemoryDriver-1.json"))
                .deliveryCheck()
                .sent();
        assertTrue(sent >= 20 && sent <= 61, () -> "sent=" + sent + " " + output);
    }

    @Test
    void shouldSayWhyALatencyRoundIsNotVerified() {
        int code = perf(
                "latency --url pause:50:0:fail --rate 1000 --warmup 0 --duration 0.2 --rounds 1 --out " + directory);

        assertEquals(PerfExitCode.NOT_VERIFIED, code, output::toString);
        assertTrue(output.toString().contains("NOT VERIFIED: sent="), output::toString);
    }
}
