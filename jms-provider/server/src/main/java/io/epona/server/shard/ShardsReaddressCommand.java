package io.epona.server.shard;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code epona shards readdress}: changes the addresses of shards that keep their data. */
@Command(
        name = "readdress",
        description = {
            "Give a shard that keeps its data a new address, at which it is already running. Connected clients follow.",
            "Name all shards that have left their addresses in one command."
        })
final class ShardsReaddressCommand implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "SHARD URL",
            description = "Its number, and its address for all clients, with all its nodes and without options.")
    private List<String> pairs;

    @Mixin
    private AdminCommandOptions options;

    private record Result(List<Integer> readdressed) implements Row {}

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        SortedMap<Integer, String> addresses = parsePairs();
        try (EponaAdmin admin = options.connect()) {
            admin.shards().readdress(addresses);
        }
        options.print(new Result(List.copyOf(addresses.keySet())));
        return CliExitCode.OK;
    }

    private SortedMap<Integer, String> parsePairs() throws CommandFailedException {
        SortedMap<Integer, String> addresses = new TreeMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            if (i + 1 == pairs.size()
                    || !pairs.get(i).matches("\\d{1,9}")
                    || addresses.put(Integer.valueOf(pairs.get(i)), pairs.get(i + 1)) != null) {
                throw new CommandFailedException(
                        CliExitCode.USAGE,
                        "arguments must be pairs of a shard's number and its address, one for each shard: argument="
                                + (i + 1),
                        null);
            }
        }
        return addresses;
    }
}
