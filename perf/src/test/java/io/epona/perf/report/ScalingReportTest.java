package io.epona.perf.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.perf.report.ScalingReport.Section;
import io.epona.perf.result.SampleResults;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScalingReportTest {
    @Test
    void shouldRelateEachRowToTheFirstOfItsProviderAndSection() {
        ScalingReport report = new ScalingReport("");
        report.add(Section.UNLIMITED, "epona", SampleResults.of("row unlimited", 900, 1_000));
        report.add(Section.LIMITED, "epona", SampleResults.of("row one", 100, 1_000));
        report.add(Section.LIMITED, "epona", SampleResults.of("row four", 350, 1_000));
        report.add(Section.LIMITED, "kafka", SampleResults.of("row peer", 200, 1_000));

        List<String> ratios = report.markdown()
                .lines()
                .filter(line -> line.startsWith("| row"))
                .map(line -> line.split("\\|")[3].strip())
                .toList();

        assertEquals(List.of("1.00", "3.50", "1.00", "1.00"), ratios);
    }
}
