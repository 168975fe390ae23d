package io.epona.perf.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BenchmarkResultTest {
    @TempDir
    Path directory;

    @Test
    void shouldReadWhatItWrote() throws Exception {
        BenchmarkResult result = SampleResults.of("a \"quoted\" label, µs", 1234.5, 100_000, 2_000_000);
        Path file = directory.resolve("new/result.json");

        result.writeTo(file);

        assertEquals(result, BenchmarkResult.read(file));
        assertEquals(20_000, BenchmarkResult.read(file).sends().histogram().getTotalCount());
    }

    @Test
    void shouldReadAResultOfAnEarlierVersion() {
        Map<String, Object> old = SampleResults.of("old", 10, 1).toMap();
        old.keySet().removeAll(List.of("warmUp", "cpuPerMessage", "quietQueueLatency"));

        BenchmarkResult result = BenchmarkResult.of(new JsonFieldReader("old.json", old));

        assertEquals(10, result.throughput().sentPerS());
        assertEquals(0, result.quietDeliveries().count());
    }

    @Test
    void shouldRejectOtherFiles() {
        assertThrows(
                IllegalArgumentException.class,
                () -> BenchmarkResult.of(new JsonFieldReader("x.json", Map.of("format", "other/1"))));
        IllegalArgumentException e = assertThrows(
                IllegalArgumentException.class,
                () -> BenchmarkResult.of(new JsonFieldReader("x.json", Map.of("format", "epona-perf-run/1"))));
        assertTrue(e.getMessage().contains("x.json.label"), e.getMessage());
        assertThrows(IllegalArgumentException.class, () -> JsonCodec.readObject("x.json", "{\"a\":"));
        assertThrows(IllegalArgumentException.class, () -> JsonCodec.readObject("x.json", "[1]"));
        assertThrows(IllegalArgumentException.class, () -> JsonCodec.readObject("x.json", ""));
    }

    @Test
    void shouldMissARateByMoreThanAHundredth() {
        assertFalse(new Throughput(1000, 990, 0, 0, 1).isMissed());
        assertTrue(new Throughput(1000, 989, 0, 0, 1).isMissed());
        assertFalse(new Throughput(0, 1, 0, 0, 1).isMissed());
    }

    @Test
    void shouldNotQuoteWhatWasMissedOrNotVerified() {
        BenchmarkResult missed = SampleResults.of("missed", new Throughput(1000, 10, 10, 0, 1), 1);

        assertFalse(missed.isQuotable());
        assertEquals("MISSED RATE", missed.caveat());
        assertEquals("", SampleResults.of("good", 10, 1).caveat());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stealShare", "foreignShare"})
    void shouldNotQuoteARunOnAnOverloadedMachine(String share) {
        Map<String, Object> fields = SampleResults.of("busy", 10, 1).toMap();
        fields.put("warmUp", Map.of("seconds", 1.0, "cutShort", false, share, 0.3));

        BenchmarkResult result = BenchmarkResult.of(new JsonFieldReader("busy.json", fields));

        assertEquals("OVERLOADED", result.caveat());
        assertEquals(false, result.toMap().get("quotable"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldQuoteARunOnlyIfItWasSteady(boolean isSteady) {
        Map<String, Object> fields = SampleResults.of("run", 10, 1).toMap();
        fields.put("warmUp", Map.of("seconds", 60.0, "cutShort", !isSteady));

        BenchmarkResult result = BenchmarkResult.of(new JsonFieldReader("run.json", fields));

        assertEquals(isSteady, result.toMap().get("quotable"));
    }

    @Test
    void shouldDescribeTheError() {
        DeliveryCheckResult bad = new DeliveryCheckResult(
                10, 0, 9, 1, 0, 0, 0, 0, 0, 0, List.of("lost: producer=0 sequence=3"), List.of("x"));

        assertFalse(bad.isGood());
        assertTrue(bad.text().contains("lost=1"), bad.text());
        assertTrue(bad.text().contains("sequence=3; x"), bad.text());
    }
}
