package io.epona.server.bridge;

import io.epona.bridge.Migration;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.QueueSurvey;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.text.CliTextTable;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Drains queues into another broker. */
@Command(
        name = "migrate",
        description = {
            "Move all messages of queues between Epona and another broker, once.",
            "After a failure, run it again with the same arguments. Messages that cannot be converted go to the source's queue PARKED.<name>."
        },
        exitCodeList = {
            "0:all messages were moved, or would be",
            "1:failed",
            "2:usage error",
            "4:some were parked or are left, or would be"
        })
public final class MigrateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private FlowOptions options;

    @Option(names = "--dry-run", description = "Only browse, and report what would be moved and parked.")
    private boolean isDryRun;

    @Option(
            names = "--delayed",
            description =
                    "Also move the messages that are not due, with their remaining delay. They become deliverable at the source, which must have no consumers.")
    private boolean movesDelayed;

    @Option(
            names = "--timeout-seconds",
            paramLabel = "SECONDS",
            description = "Fail if a queue makes no progress for so long (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 120;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException, InterruptedException {
        if (timeoutSeconds < 1) {
            throw new CommandFailedException(CliExitCode.USAGE, "--timeout-seconds must be positive", null);
        }
        FlowSettings settings = options.settings(movesDelayed);
        FlowOptions.checkLogins(settings, false);
        List<Flow> flows = options.flows(settings);
        Migration migration;
        try {
            migration = new Migration(settings, flows);
        } catch (IllegalArgumentException e) {
            throw FlowOptions.usage(e);
        }
        for (Flow flow : flows) {
            flow.checkDuplicateDetection();
        }
        return (isDryRun ? survey(settings, flows) : migrate(migration)) ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private boolean survey(FlowSettings settings, List<Flow> flows) throws JMSException {
        CliTextTable table = new CliTextTable("SOURCE", "TARGET", "TO MOVE", "TO PARK", "LEFT");
        boolean isComplete = true;
        for (Flow flow : flows) {
            QueueSurvey survey = QueueSurvey.of(settings, flow.ends());
            long left = movesDelayed ? 0 : survey.hidden();
            table.add(
                    flow.ends().source(),
                    flow.ends().target(),
                    survey.movable() + survey.hidden() - left,
                    survey.unconvertible(),
                    left);
            isComplete &= survey.unconvertible() + left == 0;
            advise(flow.ends(), survey, 0);
            if (survey.firstParkReason() != null) {
                command.commandLine()
                        .getErr()
                        .println("first message to park: source=" + flow.ends().source() + " reason="
                                + survey.firstParkReason());
            }
        }
        table.print(command.commandLine().getOut());
        return isComplete;
    }

    private boolean migrate(Migration migration) throws JMSException, InterruptedException {
        MessageProgressMeter progress =
                new MessageProgressMeter(command.commandLine().getErr(), "moved");
        List<Migration.Result> results;
        progress.start();
        try {
            results = migration.run(Duration.ofSeconds(timeoutSeconds), () -> {
                long added = migration.moved() - progress.count();
                if (added > 0) {
                    progress.add(added);
                }
            });
        } finally {
            progress.finish();
        }
        CliTextTable table = new CliTextTable("SOURCE", "TARGET", "MOVED", "PARKED", "LEFT");
        for (Migration.Result result : results) {
            table.add(
                    result.ends().source(),
                    result.ends().target(),
                    result.moved(),
                    result.parked(),
                    result.left().total());
            advise(result.ends(), result.left(), result.moved() + result.parked());
        }
        table.print(command.commandLine().getOut());
        return results.stream()
                .allMatch(result -> result.parked() + result.left().total() == 0);
    }

    /** Prints what the counts do not show. */
    private void advise(FlowEnds ends, QueueSurvey queued, long takenCount) {
        PrintWriter err = command.commandLine().getErr();
        if (takenCount + queued.total() == 0) {
            err.println("no message was found, check the name: source=" + ends.source());
        }
        if (!queued.isHiddenKnown()) {
            err.println(
                    "delayed messages cannot be counted with this provider or user, so make sure that none is left: source="
                            + ends.source());
        } else if (queued.hidden() > 0 && !movesDelayed) {
            err.println("messages are delayed or with another consumer; --delayed moves delayed ones: source="
                    + ends.source() + " count=" + queued.hidden());
        }
    }
}
