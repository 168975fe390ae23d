package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import java.io.Closeable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the broker's work for each operation with N and with 10 N of every {@link Population} at once. So a cost shows
 * that grows with any of them, or with the product of two.
 */
@Extended
class ScalingTest {
    private static final int N = 150;
    private static final int FACTOR = 10;

    /** The least work of so many runs counts, since timers and the heap census add theirs to a few. */
    private static final int RUNS = 9;

    /** How much an operation's work may grow. */
    private enum Growth {
        CONSTANT(1.3),
        LINEAR(1.3 * FACTOR);

        private final double limit;

        Growth(double limit) {
            this.limit = limit;
        }
    }

    private record Operation(String name, Growth growth, Population.Step step) {}

    private static final List<Operation> OPERATIONS = List.of(
            constant("publish", (client, i) -> client.send(client.topic("prices.1"), "desk", "d1")),
            constant("publish to a new topic", (client, i) -> client.send(client.topic("prices.new" + i))),
            constant("publish after a subscription has changed", (client, i) -> {
                client.session
                        .createConsumer(client.topic("prices.#"), "desk = 'x'")
                        .close();
                client.send(client.topic("prices.2"));
            }),
            constant("subscribe and unsubscribe", (client, i) -> {
                client.subscribe("prices.#", "brief", "desk = 'x'");
                client.session.unsubscribe("brief");
            }),
            constant(
                    "send to one of many selectors", (client, i) -> client.send(client.queue("stores"), "store", "s1")),
            constant("receive with a selector that has no index", (client, i) -> {
                client.send(client.queue("parcels"), "size", "large");
                client.receive(client.queue("parcels"), "size LIKE 'l%'");
            }),
            constant("create and delete a queue", (client, i) -> {
                client.send(client.queue("brief"));
                client.admin.deleteQueue("brief", true);
            }),
            constant("look up a queue", (client, i) -> assertNotNull(client.admin.queue("orders.1"))),
            constant("look up a topic", (client, i) -> assertNotNull(client.admin.topic("capped.1"))),
            constant("list a few destinations", (client, i) -> client.admin.destinations("capped.1.#")),
            constant("list the subscriptions of a topic", (client, i) -> client.admin.subscriptions("capped.1")),
            // A page adds up the subscriptions of each wildcard that its rows match.
            linear("look up a wildcard", (client, i) -> assertNotNull(client.admin.topic("prices.#"))),
            linear("list the queues", (client, i) -> client.admin.destinations("orders.*")),
            linear("scrape the destinations", (client, i) -> client.admin.forEachRow("destinations", "", row -> {})),
            linear("scrape the subscriptions", (client, i) -> client.admin.forEachRow("subscriptions", "", row -> {})),
            linear("read the status", (client, i) -> client.admin.forEachRow("status", "", row -> {})));

    private final CountingClassLoader loader = new CountingClassLoader();

    @TempDir
    private Path directory;

    private static Operation constant(String name, Population.Step step) {
        return new Operation(name, Growth.CONSTANT, step);
    }

    private static Operation linear(String name, Population.Step step) {
        return new Operation(name, Growth.LINEAR, step);
    }

    private record Work(Growth growth, long count) {}

    @Test
    void shouldWorkInProportionToTheJob() throws Exception {
        Map<String, Work> few = measure(N);
        Map<String, Work> many = measure(FACTOR * N);

        List<String> tooCostly = new ArrayList<>();
        few.forEach((name, work) -> {
            String row =
                    name + ": few=" + work.count() + " many=" + many.get(name).count();
            System.out.println(row);
            if (work.count() == 0 || many.get(name).count() > work.growth().limit * work.count()) {
                tooCostly.add(row);
            }
        });
        assertEquals(List.of(), tooCostly);
    }

    private Map<String, Work> measure(int size) throws Exception {
        Map<String, Work> works = new LinkedHashMap<>();
        try (Closeable broker = start(size);
                ScalingClient client =
                        new ScalingClient(((Supplier<?>) broker).get().toString())) {
            for (int i = 0; i < size - RUNS; i++) {
                for (Population population : Population.values()) {
                    population.grow(client, i);
                }
            }
            for (Population population : Population.values()) {
                // The search for a cycle compares a target that is a pattern with each route.
                Growth growth = population == Population.ROUTES ? Growth.LINEAR : Growth.CONSTANT;
                works.put("add to " + population, new Work(growth, least(client, size - RUNS, population::grow)));
            }
            for (Operation operation : OPERATIONS) {
                works.put(operation.name(), new Work(operation.growth(), least(client, 0, operation.step())));
            }
        }
        long before = WorkCounter.total();
        start(size).close();
        works.put("start and stop", new Work(Growth.LINEAR, WorkCounter.total() - before));
        return works;
    }

    private static long least(ScalingClient client, int firstIndex, Population.Step step) throws JMSException {
        long least = Long.MAX_VALUE;
        for (int i = firstIndex; i < firstIndex + RUNS; i++) {
            long before = WorkCounter.total();
            step.run(client, i);
            least = Math.min(least, WorkCounter.total() - before);
        }
        return least;
    }

    private Closeable start(int size) throws ReflectiveOperationException {
        return (Closeable) loader.loadClass(CountedBroker.class.getName())
                .getConstructor(Path.class, int.class)
                .newInstance(directory.resolve(Integer.toString(size)), size);
    }
}
