package io.epona.server.transaction;

import io.epona.jms.branch.ListedBranch;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.LogOptions;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.Json;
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
        sortOptions = false,
        description = {
            "List XA branches with their state, timestamp, and counts of sent and consumed messages,",
            "followed by the XID, and the client ID and connection that started the branch."
        },
        versionProvider = VersionLine.class)
final class TxListCommand implements Callable<Integer>, Verbose {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BranchTool tool;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    @Mixin
    private LogOptions log;

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        log.apply(LogLevel.WARN);
        List<ListedBranch> branches = tool.list();
        PrintWriter out = spec.commandLine().getOut();
        for (ListedBranch branch : branches) {
            out.println(isJson ? Json.of(BranchDesk.fields(branch)) : line(branch));
        }
        out.flush();
        return ExitCode.OK;
    }

    private static String line(ListedBranch branch) {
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
