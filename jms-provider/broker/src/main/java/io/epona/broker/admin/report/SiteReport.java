package io.epona.broker.admin.report;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.site.SiteAgent;
import io.epona.protocol.report.SiteRow;
import java.util.Optional;

/** Reports one row if the broker has a second site, and otherwise none. */
public record SiteReport(Optional<SiteAgent> site) implements Report<SiteRow> {
    @Override
    public void fill(ReportPageBuilder<SiteRow> page, String about, long after) {
        site.ifPresent(agent -> page.add(agent.status().row()));
    }
}
