package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code epona shards cancel}: undoes the move in progress. */
@Command(
        name = "cancel",
        description = {
            "Cancel the move in progress, and return its destinations to the shards that had them.",
            "A move that is already assigned is first finished, which keeps each group in order.",
            "It also ends a drain. If it is interrupted, it continues by itself, and may be repeated."
        })
final class ShardsCancelCommand implements Callable<Integer> {
    @Mixin
    private ShardChangeOptions change;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        MoveOptions waiting = change.moveOptions(options.err());
        try (EponaAdmin admin = options.connect()) {
            ShardStatus.Rule rule = admin.shards().cancel(waiting);
            options.print(
                    new CancelledRow(rule.destinations().isEmpty() ? "drain" : rule.destinations(), rule.shards()));
        }
        return CliExitCode.OK;
    }

    /** @param shards those that have the destinations now, or the one that is no longer drained */
    private record CancelledRow(String cancelled, List<Integer> shards) implements Row {}
}
