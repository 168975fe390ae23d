package io.epona.server.transaction;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona tx}: administers XA transactions. */
@Command(
        name = "tx",
        sortOptions = false,
        description = "List XA transactions, and resolve in-doubt ones manually.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = {TxListCommand.class, TxCommitCommand.class, TxRollbackCommand.class, TxForgetCommand.class})
public final class TxCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "missing command, expected one of: list, commit, rollback, forget");
    }
}
