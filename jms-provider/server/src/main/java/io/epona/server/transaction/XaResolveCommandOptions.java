package io.epona.server.transaction;

import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import jakarta.jms.JMSException;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options and logic shared by the commands that resolve one XA branch. */
final class XaResolveCommandOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(paramLabel = "XID", description = "XID of the branch, as shown by epona tx list.")
    private String xid;

    @Mixin
    private XaAdminCommandRunner runner;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    /** Sends the decision to the broker, and prints the outcome. */
    int execute(BranchVerb verb, String result) throws CommandFailedException, JMSException, IOException {
        runner.decide(verb, xid);
        XaAdminCommandRunner.print(spec.commandLine().getOut(), isJson, xid, result);
        return CliExitCode.OK;
    }
}
