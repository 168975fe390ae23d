package io.epona.server.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Embedded brokers with HTTP ports, and the commands that make shards of them. */
public final class ShardFixture implements AutoCloseable {
    /** Enough groups that each of two shards gets some. */
    public static final int GROUPS = 8;

    private final Path directory;
    private final List<HttpBrokerFixture> brokers = new ArrayList<>();

    public ShardFixture(Path directory) {
        this.directory = directory;
    }

    /** Starts a broker that is no shard yet; {@code users} is null for none. */
    public HttpBrokerFixture start(Path users) throws Exception {
        return startWith(ServerConfiguration.defaults().override(ConfigKey.USERS, users));
    }

    public HttpBrokerFixture startWith(ServerConfiguration settings) throws Exception {
        settings.override(ConfigKey.HTTP_PORT, 0).override(ConfigKey.SEGMENT_LENGTH, "1MB");
        HttpBrokerFixture broker = HttpBrokerFixture.of(settings).onDisk(directory.resolve("data" + brokers.size()));
        brokers.add(broker);
        return broker.start();
    }

    /** Starts two shards, and partitions the queue {@code orders} over them. */
    public void startTwo() throws Exception {
        start(null);
        start(null);
        run(0, "shards add " + uri(1));
        run(0, "shards move queue://orders --to all");
    }

    /** Sends one message of each group to {@code orders}. */
    public void sendGroups() {
        for (int group = 0; group < GROUPS; group++) {
            run(0, "send queue://orders --count 1 --group g" + group);
        }
    }

    public HttpBrokerFixture http(int index) {
        return brokers.get(index);
    }

    public String uri(int index) {
        return brokers.get(index).broker().uri();
    }

    public void stop(int index) {
        brokers.get(index).broker().close();
    }

    /** Runs a command line, split at spaces, against the first broker unless it has a URL, and checks its exit code. */
    public CliResult run(int exitCode, String line) {
        CliResult run = CliResult.run("", (line.contains("--url") ? line : line + " --url " + uri(0)).split(" "));
        assertEquals(exitCode, run.exitCode(), line + ": " + run);
        return run;
    }

    @Override
    public void close() {
        brokers.forEach(HttpBrokerFixture::close);
    }
}
