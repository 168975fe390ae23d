package io.epona.broker.admin.report;

import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.ScheduleRow;

/** Reports the schedules, ordered by name. */
final class ScheduleReport implements Report<ScheduleRow> {
    private final CronScheduler scheduler;

    ScheduleReport(CronScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<ScheduleRow> page, String about, long after) {
        int at = 0;
        for (CronSchedule schedule : scheduler.schedules().all()) {
            if (at++ < after) {
                continue;
            } else if (page.isFull()) {
                page.continueAfter(at - 1L);
                return;
            }
            PermissionScope scope = schedule.isForQueue()
                    ? PermissionScope.queue(schedule.destination())
                    : PermissionScope.topic(schedule.destination());
            if (page.shows(scope)) {
                page.add(new ScheduleRow(
                        schedule.name(),
                        schedule.cron().toString(),
                        schedule.cron().zone().getId(),
                        schedule.uri(),
                        scheduler.nextMs(schedule),
                        page.authorizer().mayReadMessages(scope) ? schedule.body() : "",
                        schedule.body().length()));
            }
        }
    }
}
