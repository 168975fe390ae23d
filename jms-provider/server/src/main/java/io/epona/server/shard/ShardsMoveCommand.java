package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code epona shards move}: creates or changes a placement rule. */
@Command(
        name = "move",
        description = {
            "Place destinations on one shard, or partition them over several by JMSXGroupID.",
            "Hands the stored messages over, and keeps each group in order."
        })
final class ShardsMoveCommand implements Callable<Integer> {
    private static final String ALL = "all";

    @Parameters(
            paramLabel = "DESTINATIONS",
            description = "queue://pattern or topic://pattern, with * for one word and # for any number of words.")
    private String destinations;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "SHARDS",
            description = "Shard numbers such as 0,1,2, or all.")
    private String targets;

    @Option(
            names = "--unordered",
            description = "Spread messages without a group over the shards, which gives up their order.")
    private boolean isUnordered;

    @Mixin
    private ShardChangeOptions change;

    @Mixin
    private ShardCheckOptions check;

    @Mixin
    private AdminCommandOptions options;

    private record Result(
            String destinations,
            List<Integer> shards,
            @Column("unordered") boolean isUnordered) implements Row {}

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        MoveOptions waiting = change.moveOptions(options.err());
        AdminCommandOptions.requireName(destinations);
        SortedSet<Integer> shards = listedShards();
        try (EponaAdmin admin = options.connect()) {
            if (targets.equals(ALL)) {
                shards.addAll(admin.shards().addresses().keySet());
            }
            if (check.isDryRun()) {
                return ShardCheckOptions.print(
                        check.shards(admin).checkMove(destinations, shards, isUnordered), options);
            }
            check.shards(admin).move(destinations, shards, isUnordered, waiting);
        }
        options.print(new Result(destinations, List.copyOf(shards), isUnordered));
        return CliExitCode.OK;
    }

    private SortedSet<Integer> listedShards() throws CommandFailedException {
        SortedSet<Integer> shards = new TreeSet<>();
        for (String number : targets.equals(ALL) ? new String[0] : targets.split(",", -1)) {
            if (!number.strip().matches("[0-9]{1,9}")) {
                throw new CommandFailedException(
                        CliExitCode.USAGE, "--to must be shard numbers such as 0,1,2, or all: found=" + targets, null);
            }
            shards.add(Integer.valueOf(number.strip()));
        }
        return shards;
    }
}
