package io.epona.server.transaction;

import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Forgets the heuristic outcome of an XA branch. */
@Command(
        name = "forget",
        description = {
            "Forget the heuristic outcome of an XA branch that an operator committed or rolled back.",
            "The transaction manager normally does this itself. Afterwards, the broker reports the branch as unknown.",
            "Use this only if the transaction manager is permanently unavailable."
        })
final class TxForgetCommand implements Callable<Integer> {
    @Mixin
    private XaResolveCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        return options.execute(BranchVerb.FORGET, "forgotten");
    }
}
