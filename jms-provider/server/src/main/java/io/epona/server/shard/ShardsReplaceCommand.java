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

/** {@code epona shards replace}: gives the place of a shard that has lost its data to a new broker. */
@Command(
        name = "replace",
        description = {
            "Give up the data of a shard, and let the new broker or cluster at its address take its place.",
            "Its messages are lost, and so is its part of every unfinished transaction.",
            "To replace shard 0, name another shard with --url."
        })
final class ShardsReplaceCommand implements Callable<Integer> {
    @Parameters(paramLabel = "SHARD", description = "Its number.")
    private int shard;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connect()) {
            admin.shards().replace(shard, MoveOptions.DEFAULT);
        }
        options.print(Map.of("replaced", shard));
        return CliExitCode.OK;
    }
}
