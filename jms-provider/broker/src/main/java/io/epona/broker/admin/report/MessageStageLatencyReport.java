package io.epona.broker.admin.report;

import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.runtime.MessageStageLatencies.Stage;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.journal.timing.DurationHistogram;
import io.epona.protocol.report.LatencyBucketRow;
import io.epona.protocol.report.StageLatencyRow;

/** Reports the latency histogram of each message stage, in the form of {@link LatencyHistogramReport}. */
final class MessageStageLatencyReport implements Report<StageLatencyRow> {
    private static final Stage[] STAGES = Stage.values();

    private final MessageStageLatencies stages;

    MessageStageLatencyReport(MessageStageLatencies stages) {
        this.stages = stages;
    }

    @Override
    public void fill(ReportPageBuilder<StageLatencyRow> page, String about, long after) {
        int size = stages.of(STAGES[0]).size();
        for (int at = (int) after; at < size * STAGES.length; at++) {
            if (page.isFull()) {
                page.continueAfter(at);
                return;
            }
            Stage stage = STAGES[at / size];
            DurationHistogram times = stages.of(stage);
            page.add(new StageLatencyRow(
                    stage.label(),
                    new LatencyBucketRow(times.boundNs(at % size), times.count(at % size)),
                    times.sumNs()));
        }
    }
}
