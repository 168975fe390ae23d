package io.epona.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.report.SiteRow;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteHealthFindingsTest {
    @ParameterizedTest
    @CsvSource({
        "29999, '', ''",
        "30000, '', ''",
        "30001, '', standby",
        "0, cut_off, site replication",
        "30001, cut_off, site replication"
    })
    void shouldReportAProblemOrElseALongLag(long lagMs, String problem, String subjects) {
        SiteRow site = new SiteRow("primary", 1, lagMs, 4096, 0, problem, problem);

        assertEquals(
                subjects,
                SiteHealthFindings.in(site).stream().map(HealthFinding::subject).collect(Collectors.joining(",")));
    }
}
