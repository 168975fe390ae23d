package io.epona.server.transaction;

import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Rolls back an XA branch without its transaction manager. */
@Command(
        name = "rollback",
        description = {
            "Roll back an active XA branch, or heuristically roll back a prepared one.",
            "The transaction manager learns the outcome when it asks. If it decided to commit, atomicity is lost.",
            "Use this only if the transaction manager is permanently unavailable."
        })
final class TxRollbackCommand implements Callable<Integer> {
    @Mixin
    private XaResolveCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        return options.execute(BranchVerb.OPERATOR_ROLLBACK, "rolled back");
    }
}
