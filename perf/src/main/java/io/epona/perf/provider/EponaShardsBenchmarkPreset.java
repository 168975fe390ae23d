package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Single Epona brokers on this machine as the shards of one deployment, with all queues partitioned over them.
 *
 * @param single has the settings of each shard
 * @param count the number of shards; at least 2
 */
record EponaShardsBenchmarkPreset(EponaBenchmarkPreset single, int count) implements ProviderPreset {
    @Override
    public String name() {
        return single.name() + "-" + count + "-shards";
    }

    @Override
    public String description() {
        return count + " shards on this machine, each " + single.description();
    }

    @Override
    public String durability() {
        return single.durability();
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return single.jars();
    }

    @Override
    public int portCount() {
        return count;
    }

    @Override
    public String url(int port) {
        return single.url(port);
    }

    @Override
    public List<String> otherUrls(int port) {
        return IntStream.range(1, count).mapToObj(shard -> url(port + shard)).toList();
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return single.factory(url);
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        List<List<String>> commands = new ArrayList<>();
        for (int shard = 0; shard < count; shard++) {
            commands.add(single.command(List.of(), directory.resolve("shard" + shard), port + shard));
        }
        return new BrokerLaunchSpec(commands.getFirst(), single.settings(), commands.subList(1, count), "");
    }

    @Override
    public void configure(int port) throws ProviderException {
        try (ReflectiveEponaAdmin admin = ReflectiveEponaAdmin.connect(factory(url(port)))) {
            for (String url : otherUrls(port)) {
                admin.add(url);
            }
            admin.moveQueues(IntStream.range(0, count).boxed().toList());
        }
    }
}
