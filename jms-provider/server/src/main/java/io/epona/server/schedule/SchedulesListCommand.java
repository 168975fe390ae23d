package io.epona.server.schedule;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ScheduleRow;
import io.epona.server.connection.ReportPrinter;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists schedules. */
@Command(
        name = "list",
        description = "List schedules and their next fire times.",
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class SchedulesListCommand implements Callable<Integer> {
    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connectForListing()) {
            new ReportPrinter<>(ReportType.SCHEDULES)
                    .column("NAME", ScheduleRow::name)
                    .column("CRON", ScheduleRow::cron)
                    .column("ZONE", ScheduleRow::zone)
                    .column("DESTINATION", ScheduleRow::destination)
                    .time("NEXT", ScheduleRow::nextMs)
                    .print(admin, "", options);
        }
        return options.listingExitCode();
    }
}
