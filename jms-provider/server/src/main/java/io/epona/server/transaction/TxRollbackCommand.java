package io.epona.server.transaction;

import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Rolls back an XA branch without its transaction manager. */
@Command(
        name = "rollback",
        sortOptions = false,
        description = {
            "Roll back an active XA branch, or heuristically roll back a prepared one.",
            "The transaction manager learns the outcome when it asks. If it decided to commit, atomicity is lost.",
            "Use this only if the transaction manager is permanently unavailable."
        },
        versionProvider = VersionLine.class)
final class TxRollbackCommand implements Callable<Integer>, Verbose {
    @Mixin
    private BranchDecision decision;

    @Override
    public boolean isVerbose() {
        return decision.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        return decision.make(BranchVerb.OPERATOR_ROLLBACK, "rolled back");
    }
}
