package io.epona.server.backup;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.files.FileStatus;
import io.epona.protocol.text.TimeArgumentParser;
import io.epona.server.journal.OfflineJournal;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.NewDirectoryCheck;
import io.epona.tools.backup.BackupSummary;
import io.epona.tools.backup.DataDirectoryRestore;
import io.epona.tools.backup.ShardedBackup;
import io.epona.tools.site.PointInTimeRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code epona restore}: makes a data directory from a backup, or from a standby's history. */
@Command(
        name = "restore",
        description = {
            "Verify a backup, and make a data directory from it. Nothing is overwritten.",
            "For a new cluster, restore on one node, and start all nodes, the others with empty directories.",
            "A backup of several shards is restored with one run for each of them.",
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

    @Parameters(
            paramLabel = "BACKUP",
            description = "Directory of the backup or, with --until, a standby's data directory.")
    private Path backup;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "Data directory to create; it must be missing or empty.")
    private Path data;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Restore a standby's state at this time, such as 2026-12-19T10:00:00Z, -15m or latest.")
    private String until;

    @Option(names = "--shard", paramLabel = "N", description = "The shard to restore from a backup of several.")
    private Integer shard;

    @Option(
            names = "--with-all-shards",
            description = "Confirm that all other shards are being restored from this backup too.")
    private boolean isWithAllShards;

    @Option(
            names = "--alone",
            description = "Restore this shard beside others that keep their data, and accept that transactions across"
                    + " shards since the backup lose their part on it.")
    private boolean isAlone;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        NewDirectoryCheck.rejectMisread(data);
        BackupProgressPrinter printer = new BackupProgressPrinter(spec.commandLine(), isJson);
        try {
            rejectPartOfBackup();
            rejectInside("a backup", parent -> FileStatus.exists(parent.resolve(DataDirectoryLayout.BACKUP_MANIFEST)));
            rejectInside("a data directory", NewDirectoryCheck::hasJournal);
            if (until != null) {
                return restoreUntil(printer);
            } else if (ShardedBackup.isIn(backup) || shard != null || isWithAllShards || isAlone) {
                return restoreShard(ShardedBackup.open(backup), printer);
            }
            return printer.finish(
                    "restored",
                    DataDirectoryRestore.run(backup, data, printer),
                    new BackupResult.Restored(data.toString(), null));
        } catch (IOException e) {
            printer.onFailure(e);
            throw e;
        }
    }

    private int restoreUntil(BackupProgressPrinter printer) throws CommandFailedException, IOException {
        if (FileStatus.exists(backup.resolve(DataDirectoryLayout.BACKUP_MANIFEST))) {
            throw usage("a backup has only one state; --until needs a standby's data directory: directory=" + backup);
        } else if (shard != null || isWithAllShards) {
            throw usage(
                    "--until restores one shard from its own standby; use --alone, without --shard and --with-all-shards");
        }
        Instant time;
        try {
            time = until.equals("latest")
                    ? PointInTimeRestore.LATEST
                    : TimeArgumentParser.parse(until, InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw usage("invalid --until: " + e.getMessage());
        }
        try (OfflineJournal journal =
                OfflineJournal.open(backup, spec.commandLine().getErr())) {
            BackupSummary summary = PointInTimeRestore.run(journal.segments(), time, isAlone, data, printer);
            return printer.finish("restored", summary, new BackupResult.Restored(data.toString(), null));
        }
    }

    private void rejectPartOfBackup() throws CommandFailedException, IOException {
        Path absolute = backup.toAbsolutePath().normalize();
        if (ShardedBackup.isShardDirectory(String.valueOf(absolute.getFileName()))
                && !FileStatus.exists(backup.resolve(DataDirectoryLayout.BACKUP_MANIFEST))) {
            throw usage("this is one shard's part of a backup; name the directory above it, which has "
                    + DataDirectoryLayout.BACKUP_MANIFEST + ", and use --shard: directory=" + backup);
        }
    }

    private int restoreShard(ShardedBackup shards, BackupProgressPrinter printer)
            throws CommandFailedException, IOException {
        if (shard == null || !shards.shards().contains(shard)) {
            throw usage("choose one of the backup's shards with --shard, and restore each: shards=" + shards.shards());
        } else if (isWithAllShards == isAlone) {
            throw usage("a shard that is restored alone loses its part of later transactions across shards; give either"
                    + " --with-all-shards and restore all from this backup, or --alone to accept that: shards="
                    + shards.shards());
        }
        BackupSummary summary = shards.restore(shard, data, isWithAllShards, printer);
        return printer.finish("restored", summary, new BackupResult.Restored(data.toString(), shard));
    }

    private static CommandFailedException usage(String problem) {
        return new CommandFailedException(CliExitCode.USAGE, problem, null);
    }

    private void rejectInside(String kind, NewDirectoryCheck.DirectoryKind isOfKind)
            throws CommandFailedException, IOException {
        Optional<Path> enclosing = NewDirectoryCheck.findEnclosing(data, isOfKind);
        if (enclosing.isPresent()) {
            throw usage("data restored inside " + kind + " is lost with it, use another place: data=" + data
                    + " inside=" + enclosing.get());
        }
    }
}
