package io.epona.server.transaction;

import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.PartialResults;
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
        },
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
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
        PartialResults partial = new PartialResults(spec.commandLine().getErr());
        List<XaBranchRow> branches = runner.list(partial);
        PrintWriter out = spec.commandLine().getOut();
        for (XaBranchRow branch : branches) {
            out.println(isJson ? JsonWriter.of(branch) : line(branch));
        }
        out.flush();
        return partial.exitCode();
    }

    private static String line(XaBranchRow branch) {
        long sinceMs = branch.preparedMs() == 0 ? branch.startedMs() : branch.preparedMs();
        return String.format(
                "%-25s %s  sent=%d consumed=%d xid=%s clientId=%s connection=%s%s",
                branch.state(),
                Instant.ofEpochMilli(sinceMs),
                branch.sent(),
                branch.consumed(),
                branch.xid(),
                branch.clientId(),
                branch.connection(),
                branch.shard() != null ? " shard=" + branch.shard() : "");
    }
}
