package io.epona.broker.admin.metrics;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.MetricsSampleRow;

/** Reports the samples of the broker or of one destination, oldest first. */
public final class MetricsHistoryReport implements Report<MetricsSampleRow> {
    private final MetricsHistorySampler sampler;

    public MetricsHistoryReport(MetricsHistorySampler sampler) {
        this.sampler = sampler;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<MetricsSampleRow> page, String about, long after)
            throws RequestRejectedException {
        PermissionScope scope = about.isEmpty() ? PermissionScope.BROKER : Report.scope(about);
        if (!page.shows(scope)) {
            page.authorizer().require(Permission.ADMINISTER, scope);
        }
        if (!sampler.isStarted()) {
            return;
        }
        TrafficSeries series = sampler.series(scope);
        if (series == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + about);
        }
        for (TrafficSeries.Sample sample : series.samples()) {
            if (page.isFull()) {
                page.continueAfter(sample.timeMs() - 1);
                return;
            } else if (sample.timeMs() > after) {
                FsyncInterval syncs = sample.syncs();
                page.add(new MetricsSampleRow(
                        sample.timeMs(),
                        sample.durationMs(),
                        sample.received(),
                        sample.acknowledged(),
                        sample.messages(),
                        syncs.count(),
                        syncs.sumNs(),
                        syncs.p99Ns()));
            }
        }
    }
}
