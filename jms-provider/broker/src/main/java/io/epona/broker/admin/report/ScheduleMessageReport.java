package io.epona.broker.admin.report;

import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ScheduleMessageRow;
import java.util.Iterator;
import java.util.Map;

/** Reports the whole message of the schedule with a given name: a row for each property, then the body in parts. */
final class ScheduleMessageReport implements Report<ScheduleMessageRow> {
    /** In characters; it fits a cell in UTF-8. */
    private static final int PART_LENGTH = 16 * 1024;

    private final CronScheduleRegistry schedules;

    ScheduleMessageReport(CronScheduleRegistry schedules) {
        this.schedules = schedules;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    /** The cursor counts the properties, and then the characters of the body. */
    @Override
    public void fill(ReportPageBuilder<ScheduleMessageRow> page, String about, long after)
            throws RequestRejectedException {
        CronSchedule schedule = require(page, about);
        int propertyCount = schedule.properties().size();
        String body = schedule.body();
        long cursor = Math.max(0, after);
        Iterator<Map.Entry<String, String>> properties =
                schedule.properties().entrySet().stream().skip(cursor).iterator();
        for (; properties.hasNext() && !page.isFull(); cursor++) {
            Map.Entry<String, String> property = properties.next();
            page.add(new ScheduleMessageRow(true, property.getKey(), property.getValue()));
        }
        while (cursor < propertyCount + body.length() && !page.isFull()) {
            int start = (int) cursor - propertyCount;
            int end = Math.min(body.length(), start + PART_LENGTH);
            end += end < body.length() && Character.isLowSurrogate(body.charAt(end)) ? 1 : 0;
            page.add(new ScheduleMessageRow(false, "", body.substring(start, end)));
            cursor += end - start;
        }
        if (cursor < propertyCount + body.length()) {
            page.continueAfter(cursor);
        }
    }

    private CronSchedule require(ReportPageBuilder<ScheduleMessageRow> page, String name)
            throws RequestRejectedException {
        CronSchedule schedule = schedules.find(name);
        PermissionScope scope = schedule == null ? null : PermissionScope.parse(schedule.uri());
        if (scope == null || !page.shows(scope)) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "no such schedule: name=" + name);
        } else if (!page.authorizer().mayReadMessages(scope)) {
            throw new RequestRejectedException(
                    ErrorCode.NOT_AUTHORIZED,
                    "not permitted to read the schedule's message: name=" + name + " destination=" + scope);
        }
        return schedule;
    }
}
