package io.epona.broker.admin;

import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.schedule.Schedule;
import io.epona.broker.schedule.Timetable;
import io.epona.broker.users.Scope;
import java.util.List;

/** Reports the schedules, ordered by name. */
final class ScheduleReport implements Report {
    private static final List<String> COLUMNS =
            List.of("name", "cron", "zone", "destination", "nextMs", "body", "bodyLength");

    private final Timetable timetable;

    ScheduleReport(Timetable timetable) {
        this.timetable = timetable;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) {
        int at = 0;
        for (Schedule schedule : timetable.schedules().all()) {
            if (at++ < after) {
                continue;
            } else if (sheet.isFull()) {
                sheet.goOnBehind(at - 1L);
                return;
            }
            Scope scope =
                    schedule.isForQueue() ? Scope.queue(schedule.destination()) : Scope.topic(schedule.destination());
            if (sheet.shows(scope)) {
                sheet.add(
                        schedule.name(),
                        schedule.cron().toString(),
                        schedule.cron().zone().getId(),
                        schedule.uri(),
                        timetable.nextMs(schedule),
                        sheet.viewer().mayReadMessages(scope) ? schedule.body() : "",
                        (long) schedule.body().length());
            }
        }
    }
}
