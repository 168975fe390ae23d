package io.epona.broker.admin;

import io.epona.broker.agent.StageTimes;
import io.epona.broker.agent.StageTimes.Stage;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.journal.timing.Durations;
import java.util.List;

/** Reports the latency histogram of each message stage, in the form of {@link SyncReport}. */
final class StageReport implements Report {
    private static final List<String> COLUMNS = List.of("stage", "upToNs", "count", "sumNs");
    private static final Stage[] STAGES = Stage.values();

    private final StageTimes stages;

    StageReport(StageTimes stages) {
        this.stages = stages;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) {
        int size = stages.of(STAGES[0]).size();
        for (int at = (int) after; at < size * STAGES.length; at++) {
            if (sheet.isFull()) {
                sheet.goOnBehind(at);
                return;
            }
            Stage stage = STAGES[at / size];
            Durations times = stages.of(stage);
            sheet.add(stage.label(), times.boundNs(at % size), times.count(at % size), times.sumNs());
        }
    }
}
