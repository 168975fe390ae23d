package io.epona.server.transaction;

import io.epona.protocol.wire.BranchVerb;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.LogOptions;
import jakarta.jms.JMSException;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options and logic shared by the commands that resolve one XA branch. */
final class BranchDecision {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(paramLabel = "XID", description = "XID of the branch, as shown by epona tx list.")
    private String xid;

    @Mixin
    private BranchTool tool;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean isJson;

    @Mixin
    private LogOptions log;

    boolean isVerbose() {
        return log.isVerbose();
    }

    /** Sends the decision to the broker, and prints the outcome. */
    int make(BranchVerb verb, String result) throws CommandException, JMSException, IOException {
        log.apply(LogLevel.WARN);
        tool.decide(verb, xid);
        BranchTool.print(spec.commandLine().getOut(), isJson, xid, result);
        return ExitCode.OK;
    }
}
