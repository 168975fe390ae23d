package io.epona.server.schedule;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a schedule. */
@Command(
        name = "create",
        description = "Create a schedule that sends one text message each time a cron expression fires.",
        exitCodeList = {"0:created", "1:failed, or the schedule already exists", "2:usage error"})
final class SchedulesCreateCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NAME", description = "Schedule name.")
    private String name;

    @Parameters(index = "1", paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Option(
            names = "--cron",
            paramLabel = "LINE",
            required = true,
            description =
                    "Cron expression: minute, hour, day of month, month, day of week. '0 3 * * *' is daily at 03:00.")
    private String cron;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Time zone, such as Europe/Berlin (default: the local one).")
    private String zone;

    @Option(names = "--body", paramLabel = "TEXT", defaultValue = "", description = "Message body.")
    private String body;

    @Option(names = "--property", paramLabel = "NAME=VALUE", description = "Message property; may be repeated.")
    private Map<String, String> properties = Map.of();

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminCommandOptions.requireName(destination);
        Schedule schedule = new Schedule(name, cron, zone(), destination, body, properties);
        try (EponaAdmin admin = options.connect()) {
            admin.createSchedule(schedule);
        }
        return CliExitCode.OK;
    }

    private ZoneId zone() throws CommandFailedException {
        try {
            return zone == null ? ZoneId.systemDefault() : ZoneId.of(zone);
        } catch (DateTimeException e) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "--zone: no such time zone: value=" + zone + " allowed=Europe/Berlin,UTC,+01:00",
                    e);
        }
    }
}
