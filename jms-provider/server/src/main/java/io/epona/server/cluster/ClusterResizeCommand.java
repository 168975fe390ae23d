package io.epona.server.cluster;

import io.epona.protocol.report.MembershipRow;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds or removes the last members. */
@Command(
        name = "resize",
        description = {
            "Grow or shrink the cluster to 3, 5 or 7 nodes while it serves, at the end of the member list.",
            "Then start any new nodes with empty directories. Repeat the command to wait for the same change."
        },
        exitCodeList = {
            "0:the cluster has these members; with --no-wait, the change has begun",
            MemberChangeOptions.REJECTED,
            "2:usage error",
            MemberChangeOptions.INCOMPLETE
        })
final class ClusterResizeCommand implements Callable<Integer> {
    @Parameters(paramLabel = "MEMBERS", description = "The new cluster.members.")
    private String members;

    @Mixin
    private MemberChangeOptions waiting;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        List<String> target = MemberChangeSession.addresses(members);
        try (MemberChangeSession session = new MemberChangeSession(options, waiting, target)) {
            MembershipRow base = session.read();
            List<String> present = MemberChangeSession.addresses(base.members());
            if (present.size() == target.size() && !present.equals(target)) {
                throw new CommandFailedException(
                        CliExitCode.USAGE,
                        "cluster has that many members; to change an address, use epona cluster replace: members="
                                + base.members(),
                        null);
            }
            session.change(
                    base,
                    target,
                    member -> member.node() >= present.size() && !member.role().isHealthy());
        }
        return CliExitCode.OK;
    }
}
