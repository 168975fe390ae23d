package io.epona.server.shard;

import picocli.CommandLine.Command;

/** {@code epona shards}: the tools for shards. */
@Command(
        name = "shards",
        description = "Add and drain shards, and place destinations on them.",
        subcommands = {
            ShardsStatusCommand.class,
            ShardsAddCommand.class,
            ShardsMoveCommand.class,
            ShardsCancelCommand.class,
            ShardsDrainCommand.class,
            ShardsReplaceCommand.class,
            ShardsReaddressCommand.class,
            ShardsResumeCommand.class
        })
public final class ShardsCommand {}
