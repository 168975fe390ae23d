package io.epona.demo;

import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Single brokers as the shards of one deployment, over which the demo's queues are partitioned. The last one joins in
 * {@link #grow}, and the one before it is killed.
 */
final class ShardedBroker implements KillableBroker {
    private static final String DESTINATIONS = "queue://demo.#";
    private static final Duration WAIT_LIMIT = Duration.ofMinutes(2);

    private final List<SingleBroker> shards = new ArrayList<>();
    private final int added;
    private final int killed;

    /** @param count the number of shards after {@link #grow}; at least 2 */
    ShardedBroker(String mainClass, Path directory, int count) throws IOException {
        added = count - 1;
        killed = count - 2;
        Set<Integer> ports = new HashSet<>();
        while (ports.size() < count) {
            ports.add(Ports.next());
        }
        for (int port : ports) {
            Path data = directory.resolve("shard-" + shards.size());
            shards.add(new SingleBroker(new DemoBrokerProcess.Launch(mainClass, data, port, List.of())));
        }
    }

    @Override
    public void start() throws IOException, InterruptedException {
        for (SingleBroker shard : shards) {
            shard.start();
        }
        for (int shard = 1; shard < added; shard++) {
            join(shard, _ -> {});
        }
    }

    /** Adds the last shard, and returns once its share of the slots has moved to it. */
    void grow(Consumer<String> progress) throws IOException {
        progress.accept("adding shard " + added + " at " + shards.get(added).uri());
        join(added, progress);
        progress.accept("the queues are now partitioned over " + shards.size() + " shards");
    }

    private void join(int shard, Consumer<String> progress) throws IOException {
        MoveOptions options = new MoveOptions(WAIT_LIMIT, false, progress);
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.shards().add(shards.get(shard).uri(), options);
            admin.shards()
                    .move(DESTINATIONS, IntStream.rangeClosed(0, shard).boxed().toList(), false, options);
        } catch (JMSException e) {
            throw new IOException("cannot add shard " + shard + ": " + e.getMessage(), e);
        }
    }

    /** Describes the share of the load that the added shard took, by its own counters. */
    String describeAdded() throws IOException {
        AtomicLong count = new AtomicLong();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.shards()
                    .forEachRow(
                            added,
                            ReportType.DESTINATIONS.name(),
                            "",
                            ReportType.DESTINATIONS.reading(row -> count.addAndGet(row.received())));
        } catch (JMSException e) {
            throw new IOException("cannot read the queues of shard " + added + ": " + e.getMessage(), e);
        }
        return String.format(Locale.ROOT, "shard %d has taken %,d messages", added, count.get());
    }

    @Override
    public String uri() {
        return shards.getFirst().uri();
    }

    @Override
    public List<String> describe() {
        return IntStream.range(0, shards.size())
                .mapToObj(shard -> (shard == added ? "spare " : "shard " + shard + " ")
                        + shards.get(shard).describe().getFirst())
                .toList();
    }

    @Override
    public int killCount() {
        return 1;
    }

    @Override
    public String kill() {
        return "shard " + killed + " " + shards.get(killed).kill();
    }

    @Override
    public String restart() throws IOException, InterruptedException {
        return "shard " + killed + " " + shards.get(killed).restart();
    }

    @Override
    public void close() {
        shards.forEach(SingleBroker::close);
    }
}
