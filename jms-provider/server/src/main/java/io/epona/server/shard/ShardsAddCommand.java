package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code epona shards add}: joins a broker or cluster to the deployment. */
@Command(
        name = "add",
        description = {
            "Add a broker or cluster without messages as a shard. It gets destinations with epona shards move.",
            "The first time, the broker at --url becomes shard 0, and all clients must be able to reach it at that address."
        })
final class ShardsAddCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "URL",
            description = "Its address for all clients, with all its nodes and without options.")
    private String address;

    @Mixin
    private ShardChangeOptions change;

    @Mixin
    private ShardCheckOptions check;

    @Mixin
    private AdminCommandOptions options;

    private record Result(int shard, String address) implements Row {}

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        MoveOptions waiting = change.moveOptions(options.err());
        try (EponaAdmin admin = options.connect()) {
            if (check.isDryRun()) {
                return ShardCheckOptions.print(check.shards(admin).checkAdd(address), options);
            }
            int shard = check.shards(admin).add(address, waiting);
            options.print(new Result(shard, admin.shards().addresses().getOrDefault(shard, address)));
        }
        return CliExitCode.OK;
    }
}
