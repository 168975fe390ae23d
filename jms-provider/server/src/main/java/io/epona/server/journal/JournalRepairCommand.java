package io.epona.server.journal;

import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.NewDirectoryCheck;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes a usable copy of a damaged journal. */
@Command(
        name = "repair",
        description = {
            "Copy the intact records of a damaged journal to a new one, and report what was lost.",
            "The original is not modified. Stop the broker first."
        },
        exitCodeList = {
            "0:copied, no damage found (a torn tail is not damage)",
            "1:failed, no copy created",
            "2:usage error",
            "4:copied, but damaged records were omitted"
        })
final class JournalRepairCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalToolOptions options;

    @Option(
            names = "--to",
            paramLabel = "COPY",
            required = true,
            description = "New data directory; must be empty or missing, and outside DIR.")
    private Path target;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        NewDirectoryCheck.rejectMisread(target);
        PrintWriter err = spec.commandLine().getErr();
        try (JournalRepair repair = new JournalRepair(options.directory(), options.path(), target, err)) {
            repair.run();
            print(repair);
            return repair.isDamaged() ? CliExitCode.INCOMPLETE : CliExitCode.OK;
        }
    }

    private void print(JournalRepair repair) {
        try (PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            JournalRepairReport report = JournalRepairReport.of(repair, target);
            if (options.isJson()) {
                out.println(JsonWriter.of(report));
            } else {
                report.lines().forEach(out::println);
            }
        }
    }
}
