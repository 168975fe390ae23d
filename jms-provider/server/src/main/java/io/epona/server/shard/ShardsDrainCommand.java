package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code epona shards drain}: empties a shard and removes it. */
@Command(
        name = "drain",
        description = {
            "Move all destinations and messages off a shard, and remove it. It can then be stopped.",
            "Not even --force removes a shard that has messages."
        })
final class ShardsDrainCommand implements Callable<Integer> {
    @Parameters(paramLabel = "SHARD", description = "Its number.")
    private int shard;

    @Mixin
    private ShardChangeOptions change;

    @Mixin
    private ShardCheckOptions check;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        MoveOptions waiting = change.moveOptions(options.err());
        try (EponaAdmin admin = options.connect()) {
            if (check.isDryRun()) {
                return ShardCheckOptions.print(check.shards(admin).checkDrain(shard), options);
            }
            check.shards(admin).drain(shard, waiting);
        }
        options.print(Map.of("removed", shard));
        return CliExitCode.OK;
    }
}
