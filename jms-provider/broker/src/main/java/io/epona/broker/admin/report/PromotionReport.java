package io.epona.broker.admin.report;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.storage.site.SiteState;
import io.epona.protocol.report.PromotionRow;
import java.util.function.Supplier;

/** Reports one row, also for a promoted site that runs without its site settings. */
public record PromotionReport(Supplier<SiteState> site) implements Report<PromotionRow> {
    /** Any user may import, and learns all but the mark from the handshake. */
    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<PromotionRow> page, String about, long after) {
        page.add(site.get().promotionRow());
    }
}
