package io.epona.server.backup;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.NewDirectoryCheck;
import io.epona.tools.backup.DataDirectoryRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code epona restore}: makes a data directory from a backup. */
@Command(
        name = "restore",
        description = {
            "Verify a backup, and make a data directory from it. Nothing is overwritten.",
            "For a new cluster, restore on one node, and start all nodes, the others with empty directories.",
            "The restored broker has a new identity, so its backups need a new directory.",
            "Shut down the original permanently first, or both would deliver the same messages."
        },
        exitCodeList = {
            "0:restored",
            "1:not restored; see standard error",
            "2:usage error",
            "4:restored, but the original's data was inconsistent; see standard error"
        })
public final class RestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "BACKUP", description = "Directory of the backup.")
    private Path backup;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "Data directory to create; it must be missing or empty.")
    private Path data;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        NewDirectoryCheck.rejectMisread(data);
        BackupProgressPrinter printer = new BackupProgressPrinter(spec.commandLine(), isJson);
        try {
            rejectInside("a backup", parent -> Files.exists(parent.resolve(DataDirectoryLayout.BACKUP_MANIFEST)));
            rejectInside("a data directory", NewDirectoryCheck::hasJournal);
            return printer.finish(
                    "restored", DataDirectoryRestore.run(backup, data, printer), Map.of("directory", data.toString()));
        } catch (IOException e) {
            printer.onFailure(e);
            throw e;
        }
    }

    private void rejectInside(String kind, Predicate<Path> isOfKind) throws CommandFailedException, IOException {
        Optional<Path> enclosing = NewDirectoryCheck.findEnclosing(data, isOfKind);
        if (enclosing.isPresent()) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "data restored inside " + kind + " is lost with it, use another place: data=" + data + " inside="
                            + enclosing.get(),
                    null);
        }
    }
}
