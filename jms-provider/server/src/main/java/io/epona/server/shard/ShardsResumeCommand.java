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

/** {@code epona shards resume}: finishes an interrupted change. */
@Command(
        name = "resume",
        description = "Finish a move, drain or cancel that was interrupted, and give all shards the current shard map.")
final class ShardsResumeCommand implements Callable<Integer> {

    @Mixin
    private ShardChangeOptions change;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        MoveOptions waiting = change.moveOptions(options.err());
        try (EponaAdmin admin = options.connect()) {
            admin.shards().resume(waiting);
            options.print(Map.of("version", admin.shards().status().version()));
        }
        return CliExitCode.OK;
    }
}
