package io.epona.server.schedule;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.connection.RowTable;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists schedules. */
@Command(
        name = "list",
        sortOptions = false,
        description = "List schedules and their next fire times.",
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:success", "1:failed", "2:usage error"})
final class SchedulesListCommand implements Callable<Integer>, Verbose {
    private static final String[] HEADINGS = {"NAME", "CRON", "ZONE", "DESTINATION", "NEXT"};

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        try (EponaAdmin admin = options.connect()) {
            new RowTable("schedules", "", HEADINGS, "name", "cron", "zone", "destination", "nextMs")
                    .print(admin, options);
        }
        return ExitCode.OK;
    }
}
