package io.epona.server.transaction;

import io.epona.jms.xa.XaBranchInfo;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists a broker's XA branches. */
@Command(
        name = "list",
        description = {
            "List XA branches with their state, timestamp, and counts of sent and consumed messages,",
            "followed by the XID, and the client ID and connection that started the branch."
        })
final class TxListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private XaAdminCommandRunner runner;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        List<XaBranchInfo> branches = runner.list();
        PrintWriter out = spec.commandLine().getOut();
        for (XaBranchInfo branch : branches) {
            out.println(isJson ? JsonWriter.of(XaAdminClient.fields(branch)) : line(branch));
        }
        out.flush();
        return CliExitCode.OK;
    }

    private static String line(XaBranchInfo branch) {
        long sinceMs = branch.preparedMs() == 0 ? branch.startedMs() : branch.preparedMs();
        return String.format(
                "%-25s %s  sent=%d consumed=%d xid=%s clientId=%s connection=%s",
                branch.state(),
                Instant.ofEpochMilli(sinceMs),
                branch.sent(),
                branch.consumed(),
                branch.xid(),
                branch.clientId(),
                branch.connection());
    }
}
