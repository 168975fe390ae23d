package io.epona.server.backup;

import io.epona.files.FileStatus;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.shard.ShardMap;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.NewDirectoryCheck;
import io.epona.tools.backup.BackupDirectoryLock;
import io.epona.tools.backup.BackupReader;
import io.epona.tools.backup.BackupSummary;
import io.epona.tools.backup.BackupWriter;
import io.epona.tools.backup.DataDirectoryRestore;
import io.epona.tools.backup.ShardedBackup;
import io.epona.tools.backup.ShardedBackupWriter;
import jakarta.jms.JMSException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code epona backup}: takes or verifies a backup. */
@Command(
        name = "backup",
        description = {
            "Take a consistent, verified backup of a running broker or cluster, or of all its shards.",
            "If the directory has an earlier one, only the changes are copied, and it is replaced once the new one is"
                    + " complete."
        },
        exitCodeList = {
            "0:the backup is complete and intact",
            "1:failed, and an earlier backup is unchanged; or, with --verify, damaged",
            "2:usage error",
            "4:complete and intact, but the broker's data is inconsistent; see standard error"
        })
public final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "Directory of the backup; created if it is missing.")
    private Path directory;

    @Option(names = "--verify", description = "Only verify the backup in the directory. Needs no broker.")
    private boolean isOnlyVerified;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, IOException, JMSException {
        BackupProgressPrinter printer = new BackupProgressPrinter(spec.commandLine(), options.isJson());
        try {
            return isOnlyVerified ? verify(printer) : backUp(printer);
        } catch (IOException | JMSException e) {
            printer.onFailure(e);
            throw e;
        }
    }

    private int verify(BackupProgressPrinter printer) throws IOException {
        if (ShardedBackup.isIn(directory)) {
            ShardedBackup backup = ShardedBackup.open(directory);
            SortedMap<Integer, BackupSummary> summaries = new TreeMap<>();
            for (int shard : backup.shards()) {
                summaries.put(
                        shard, backup.reader(shard, printer.ofShard(shard)).verify());
            }
            return printer.finish("backup is intact", summaries, _ -> null);
        }
        BackupReader reader = BackupReader.open(DataDirectoryRestore.existing(directory), printer);
        return printer.finish("backup is intact", reader.verify(), null);
    }

    private int backUp(BackupProgressPrinter printer) throws CommandFailedException, IOException, JMSException {
        BrokerUriAndCredentials broker = broker(options.broker());
        NewDirectoryCheck.rejectMisread(directory);
        checkOutsideDataDirectory();
        Closeable lock = BackupDirectoryLock.acquire(directory);
        try (lock;
                RemoteBackupSource source = new RemoteBackupSource(broker)) {
            Optional<RemoteBackupSource.Membership> membership = source.membership()
                    .filter(found ->
                            found.shard() != 0 || found.map().addresses().size() > 1);
            if (membership.isPresent()) {
                return backUpShards(broker, membership.get().map(), printer);
            }
            BackupWriter writer = new BackupWriter(FileSystemDirectory.withPrivateFiles(directory), source, printer);
            BackupSummary summary = writer.run();
            return printer.finish("backup is complete", summary, new BackupResult.Copied(writer.transferredLength()));
        }
    }

    private int backUpShards(BrokerUriAndCredentials broker, ShardMap known, BackupProgressPrinter printer)
            throws IOException {
        try (RemoteShards shards = new RemoteShards(broker)) {
            ShardedBackupWriter writer =
                    new ShardedBackupWriter(directory, shards.connect(known), shards.sources(), printer::ofShard);
            return printer.finish(
                    "backup is complete",
                    writer.run(printer),
                    shard -> new BackupResult.Copied(writer.transferredLength(shard)));
        }
    }

    /** Only a warning for a backup that is there already: a job that stops would leave it stale. */
    private void checkOutsideDataDirectory() throws CommandFailedException, IOException {
        Optional<String> problem = NewDirectoryCheck.findEnclosing(directory, NewDirectoryCheck::hasJournal)
                .map(data -> "a backup inside a data directory is lost with it, use another place: directory="
                        + directory + " data=" + data);
        if (problem.isPresent() && FileStatus.list(directory).isEmpty()) {
            throw new CommandFailedException(CliExitCode.USAGE, problem.get(), null);
        }
        problem.ifPresent(spec.commandLine().getErr()::println);
    }

    private static BrokerUriAndCredentials broker(BrokerLoginOptions login)
            throws CommandFailedException, IOException, JMSException {
        try {
            return new BrokerUriAndCredentials(
                    EponaUri.parse(UriOption.forTool(login.connectionUrl())),
                    Credentials.of(login.user(), login.password()));
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, ErrorCode.INVALID_URI.label() + " " + e.getMessage(), e);
        }
    }
}
