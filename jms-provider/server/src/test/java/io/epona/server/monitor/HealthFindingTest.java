package io.epona.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthFindingTest {
    private static List<HealthFinding> findings(String failingJobs) {
        Map<String, Object> status = Map.of("memoryLimitBytes", 1L, "failingJobs", failingJobs);
        return HealthFinding.in(
                new BrokerStatusSnapshot(status, List.of(), List.of(), Optional.empty(), Optional.empty()));
    }

    @Test
    void shouldNameAFailingJobForTheCommandLineAndTheConsole() {
        List<HealthFinding> findings = findings("compaction (cause)");

        assertEquals(
                List.of(
                        "! broker has a background job that keeps failing: compaction (cause); check its disk and its log"),
                findings.stream().map(HealthFinding::line).toList());
        assertEquals(
                "The broker has a background job that keeps failing: compaction (cause). Check its disk and its log.",
                findings.get(0).sentence());
        assertEquals(List.of(), findings(""));
    }
}
