package io.epona.server.schedule;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a schedule. */
@Command(
        name = "delete",
        description = "Delete a schedule. Messages that it has already sent are kept.",
        exitCodeList = {"0:deleted", "1:failed, or no such schedule", "2:usage error"})
final class SchedulesDeleteCommand implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "Schedule name.")
    private String name;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connect()) {
            admin.deleteSchedule(name);
        }
        return CliExitCode.OK;
    }
}
