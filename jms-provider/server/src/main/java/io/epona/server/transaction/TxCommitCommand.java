package io.epona.server.transaction;

import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Heuristically commits a prepared XA branch. */
@Command(
        name = "commit",
        description = {
            "Heuristically commit a prepared XA branch.",
            "The transaction manager learns the outcome when it asks. If it decided to roll back, atomicity is lost.",
            "Use this only if the transaction manager is permanently unavailable."
        })
final class TxCommitCommand implements Callable<Integer> {
    @Mixin
    private XaResolveCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        return options.execute(BranchVerb.OPERATOR_COMMIT, "committed");
    }
}
