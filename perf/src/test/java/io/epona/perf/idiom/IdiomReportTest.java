package io.epona.perf.idiom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.idiom.IdiomResult.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdiomReportTest {
    private static final IdiomRow SEND = new IdiomRow(Idiom.SEND, "");

    private final IdiomReport report = new IdiomReport(List.of("ours", "theirs"));

    private static IdiomResult rates(Double... ratesPerS) {
        return new IdiomResult(Status.VERIFIED, List.of(ratesPerS), "");
    }

    private static IdiomResult cpuUs(double cpuUs) {
        return new IdiomResult(Status.VERIFIED, List.of(1.0), "", List.of(), List.of(cpuUs));
    }

    @Test
    void shouldReportTheRatioOfTheMediansAsTheLead() {
        String line = report.add(SEND, List.of(rates(900.0, 100.0, 300.0), rates(200.0, 150.0, 210.0)));

        assertEquals("send  300 (100 to 900)  200 (150 to 210)  1.50", line);
        assertFalse(report.hasFailures());
    }

    @Test
    void shouldReportLessCpuTimeAsALead() {
        report.add(SEND, List.of(cpuUs(2), cpuUs(6)));

        assertTrue(report.text().matches("(?s).*broker CPU.*send +2.00 +6.00 +3.00\n"), report.text());
    }

    @Test
    void shouldSelectEachIdiomWithOneGroup() {
        List<String> ids = Stream.of("applications", "features")
                .flatMap(group -> IdiomRow.parse(group).stream())
                .map(IdiomRow::id)
                .toList();

        assertEquals(IdiomRow.idiomIds(), ids);
    }

    @Test
    void shouldReportNoLeadOverAFailure() {
        String line = report.add(SEND, List.of(rates(300.0), new IdiomResult(Status.FAILED, List.of(), "lost")));

        assertEquals("send  300  FAILED  -", line);
        assertTrue(report.text().contains("send on theirs: lost"), report.text());
        assertTrue(report.hasFailures());
    }

    @Test
    void shouldDescribeEachIdiomInTheManual() throws Exception {
        String manual = Files.readString(Path.of("../docs/internals/benchmarking.md"));

        IdiomRow.idiomIds().forEach(id -> assertTrue(manual.contains("`" + id + "`"), id));
    }
}
