package io.epona.server.cluster;

import io.epona.protocol.report.MembershipRow;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Gives a member another machine. */
@Command(
        name = "replace",
        description = {
            "Give a node a new machine and address while the cluster serves.",
            "Then start the new machine with an empty directory. Repeat the command to wait for the same change."
        },
        exitCodeList = {
            "0:the new machine is healthy; with --no-wait, the change has begun",
            MemberChangeOptions.REJECTED,
            "2:usage error",
            MemberChangeOptions.INCOMPLETE
        })
final class ClusterReplaceCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "NODE", description = "Node number, as in cluster.node.")
    private int node;

    @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Its new entry in cluster.members.")
    private String address;

    @Mixin
    private MemberChangeOptions waiting;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        List<String> given = MemberChangeSession.addresses(address);
        if (given.size() != 1) {
            throw new CommandFailedException(CliExitCode.USAGE, "a node has one address: address=" + address, null);
        }
        try (MemberChangeSession session = new MemberChangeSession(options, waiting, given)) {
            MembershipRow base = session.read();
            List<String> target = new ArrayList<>(MemberChangeSession.addresses(base.members()));
            if (node < 0 || node >= target.size()) {
                throw new CommandFailedException(
                        CliExitCode.USAGE, "no such node: node=" + node + " allowed=0.." + (target.size() - 1), null);
            }
            target.set(node, given.getFirst());
            session.change(
                    base,
                    target,
                    member -> member.node() == node && !member.role().isHealthy());
        }
        return CliExitCode.OK;
    }
}
