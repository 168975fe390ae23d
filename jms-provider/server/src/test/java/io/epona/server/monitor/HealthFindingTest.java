package io.epona.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import java.util.HashMap;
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

    private static DestinationRow waiting(String destination, long minutes, Map<String, Object> more) {
        Map<String, Object> columns = new HashMap<>(more);
        columns.putAll(Map.of("destination", destination, "messages", 3L, "oldestMs", minutes * 60_000));
        return ReportType.DESTINATIONS.read(columns);
    }

    @Test
    void shouldWarnOfAQueueWithoutConsumersAndFindNoProblem() {
        List<DestinationRow> normal = List.of(
                waiting("queue://orders", 6, Map.of()),
                waiting("queue://new", 5, Map.of()),
                waiting("topic://prices", 60, Map.of()));
        List<DestinationRow> problems = List.of(
                waiting("queue://stalled", 60, Map.of("consumers", 1L)),
                waiting("queue://paused", 60, Map.of("paused", "both")),
                waiting("queue://failed", 60, Map.of("deadLetterQueue", true)));

        assertEquals(
                List.of(
                        "! queue://orders has no consumer: messages=3 oldest=6m; check its application, unless it runs only occasionally"),
                HealthFinding.queuesWithoutConsumers(snapshot(normal)).stream()
                        .map(HealthFinding::line)
                        .toList());
        assertEquals(List.of(), HealthFinding.in(snapshot(normal)));
        assertEquals(List.of(), HealthFinding.queuesWithoutConsumers(snapshot(problems)));
    }

    private static BrokerStatusSnapshot snapshot(List<DestinationRow> destinations) {
        return new BrokerStatusSnapshot(
                Map.of("memoryLimitBytes", 1L), destinations, List.of(), Optional.empty(), Optional.empty());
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
                findings.getFirst().sentence());
        assertEquals(List.of(), findings(""));
    }
}
