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

/** Forgets the heuristic outcome of an XA branch. */
@Command(
        name = "forget",
        sortOptions = false,
        description = {
            "Forget the heuristic outcome of an XA branch that an operator committed or rolled back.",
            "The transaction manager normally does this itself. Afterwards, the broker reports the branch as unknown.",
            "Use this only if the transaction manager is permanently unavailable."
        },
        versionProvider = VersionLine.class)
final class TxForgetCommand implements Callable<Integer>, Verbose {
    @Mixin
    private BranchDecision decision;

    @Override
    public boolean isVerbose() {
        return decision.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        return decision.make(BranchVerb.FORGET, "forgotten");
    }
}
