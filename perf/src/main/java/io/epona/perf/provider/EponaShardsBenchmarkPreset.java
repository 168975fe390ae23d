package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Single Epona brokers on this machine as the shards of one deployment, with all queues partitioned over them.
 *
 * @param single has the settings of each shard
 * @param count the number of shards; at least 2
 */
record EponaShardsBenchmarkPreset(EponaBenchmarkPreset single, int count) implements ProviderPreset {
    private static final String ADMIN_PACKAGE = "io.epona.jms.admin.";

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
        return new BrokerLaunchSpec(commands.get(0), single.settings(), commands.subList(1, count), "");
    }

    /** Uses reflection, because the harness is not compiled against any provider. */
    @Override
    public void configure(int port) throws ProviderException {
        ClassLoader loader = ProviderClassLoader.of(jars());
        try (AutoCloseable admin = (AutoCloseable) loader.loadClass(ADMIN_PACKAGE + "EponaAdmin")
                .getMethod("connect", String.class)
                .invoke(null, url(port))) {
            Class<?> optionsClass = loader.loadClass(ADMIN_PACKAGE + "MoveOptions");
            Object options = optionsClass.getField("DEFAULT").get(null);
            Object shards = admin.getClass().getMethod("shards").invoke(admin);
            for (String url : otherUrls(port)) {
                shards.getClass().getMethod("add", String.class, optionsClass).invoke(shards, url, options);
            }
            shards.getClass()
                    .getMethod("move", String.class, Collection.class, boolean.class, optionsClass)
                    .invoke(
                            shards,
                            "queue://#",
                            IntStream.range(0, count).boxed().toList(),
                            false,
                            options);
        } catch (Exception e) {
            throw new ProviderException(
                    "cannot join the shards: problem=" + Objects.requireNonNullElse(e.getCause(), e), e);
        }
    }
}
