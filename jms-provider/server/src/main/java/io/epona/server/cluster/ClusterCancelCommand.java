package io.epona.server.cluster;

import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Cancels a change of the members. */
@Command(
        name = "cancel",
        description = {
            "Cancel a replace or resize that is under way.",
            "Steps that were taken stay, except that a cluster of 4 or 6 nodes removes its last."
        },
        exitCodeList = {
            "0:no change is under way; with --no-wait, the cancellation has begun",
            MemberChangeOptions.REJECTED,
            "2:usage error",
            MemberChangeOptions.INCOMPLETE
        })
final class ClusterCancelCommand implements Callable<Integer> {

    @Mixin
    private MemberChangeOptions waiting;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (MemberChangeSession session = new MemberChangeSession(options, waiting, List.of())) {
            session.cancel();
        }
        return CliExitCode.OK;
    }
}
