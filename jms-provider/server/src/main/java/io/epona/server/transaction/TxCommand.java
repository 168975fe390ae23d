package io.epona.server.transaction;

import picocli.CommandLine.Command;

/** {@code epona tx}: administers XA transactions. */
@Command(
        name = "tx",
        description = "List XA transactions, and resolve in-doubt ones manually.",
        subcommands = {TxListCommand.class, TxCommitCommand.class, TxRollbackCommand.class, TxForgetCommand.class})
public final class TxCommand {}
