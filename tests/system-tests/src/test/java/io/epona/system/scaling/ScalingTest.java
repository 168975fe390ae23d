package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import java.io.Closeable;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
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

    private static final int HOUR_MS = 3_600_000;
    private static final int RUNS = 9;
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long TIMEOUT_MS = 60_000;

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
            constant("publish", (client, _) -> client.send(client.topic("prices.1"), "desk", "d1")),
            constant("publish to a new topic", (client, i) -> client.send(client.topic("prices.new" + i))),
            constant("publish after a subscription has changed", (client, _) -> {
                client.session
                        .createConsumer(client.topic("prices.#"), "desk = 'x'")
                        .close();
                client.send(client.topic("prices.2"));
            }),
            constant("subscribe and unsubscribe", (client, _) -> {
                client.subscribe("prices.#", "brief", "desk = 'x'");
                client.session.unsubscribe("brief");
            }),
            constant(
                    "send to one of many selectors", (client, _) -> client.send(client.queue("stores"), "store", "s1")),
            constant("receive with a selector that has no index", (client, _) -> {
                client.send(client.queue("parcels"), "size", "large");
                client.receive(client.queue("parcels"), "size LIKE 'l%'");
            }),
            constant("create and delete a queue", (client, _) -> {
                client.send(client.queue("brief"));
                client.admin.deleteQueue("brief", true);
            }),
            constant("look up a queue", (client, _) -> assertNotNull(client.admin.queue("orders.1"))),
            constant("look up a topic", (client, _) -> assertNotNull(client.admin.topic("capped.1"))),
            constant("list a few destinations", (client, _) -> client.admin.destinations("capped.1.#")),
            constant("list the subscriptions of a topic", (client, _) -> client.admin.subscriptions("capped.1")),
            // A page adds up the subscriptions of each wildcard that its rows match.
            linear("look up a wildcard", (client, _) -> assertNotNull(client.admin.topic("prices.#"))),
            linear("list the queues", (client, _) -> client.admin.destinations("orders.*")),
            linear("scrape the destinations", (client, _) -> client.admin.forEachRow("destinations", "", _ -> {})),
            linear("scrape the subscriptions", (client, _) -> client.admin.forEachRow("subscriptions", "", _ -> {})),
            linear("read the status", (client, _) -> client.admin.forEachRow("status", "", _ -> {})));

    private final CountingClassLoader loader = new CountingClassLoader();

    @TempDir
    private Path directory;

    private static Operation constant(String name, Population.Step step) {
        return new Operation(name, Growth.CONSTANT, step);
    }

    private static Operation linear(String name, Population.Step step) {
        return new Operation(name, Growth.LINEAR, step);
    }

    /**
     * Timers and the heap census add their work to a few runs. So the least work at 10 N is compared with the typical
     * work at N.
     */
    private record Work(Growth growth, long least, long median) {}

    @Test
    void shouldWorkInProportionToTheJob() throws Exception {
        compare(measure(N), measure(FACTOR * N));
    }

    @Test
    @Full
    void shouldOpenAConsumerWithoutVisitingTheDisconnectedClients() throws Exception {
        compare(measureOpenings(N), measureOpenings(FACTOR * N));
    }

    private static void compare(Map<String, Work> few, Map<String, Work> many) {
        List<String> tooCostly = new ArrayList<>();
        few.forEach((name, work) -> {
            String row =
                    name + ": few=" + work.median() + " many=" + many.get(name).least();
            System.out.println(row);
            if (work.least() == 0 || many.get(name).least() > work.growth().limit * work.median()) {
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
                if (i == size / 2) {
                    // The cycles of a nearly empty broker would hide a cost that grows.
                    WorkCounter.takeCheapestCycle();
                }
                for (Population population : Population.values()) {
                    population.grow(client, i);
                }
            }
            long emptyCycle = WorkCounter.takeCheapestCycle();
            assertTrue(emptyCycle < Long.MAX_VALUE, "no duty cycle was counted");
            works.put("empty duty cycle", new Work(Growth.CONSTANT, emptyCycle, emptyCycle));
            // The scheduler decides whether a send and its commit share a duty cycle, often alike for all runs.
            LongSupplier meter = () -> WorkCounter.total() - WorkCounter.cycles() * emptyCycle;
            for (Population population : Population.values()) {
                // The search for a cycle compares a target that is a pattern with each route, and a topic's
                // limits apply to each subscription that matches it.
                boolean isLinear = population == Population.ROUTES || population == Population.LAST_VALUES;
                Growth growth = isLinear ? Growth.LINEAR : Growth.CONSTANT;
                works.put("add to " + population, measure(meter, growth, client, size - RUNS, population::grow));
            }
            for (Operation operation : OPERATIONS) {
                works.put(operation.name(), measure(meter, operation.growth(), client, 0, operation.step()));
            }
        }
        long before = WorkCounter.total();
        start(size).close();
        long restart = WorkCounter.total() - before;
        works.put("start and stop", new Work(Growth.LINEAR, restart, restart));
        return works;
    }

    /** Each disconnected client holds a reply under a selector of its own, and a job that has a live competitor. */
    private Map<String, Work> measureOpenings(int size) throws Exception {
        try (Closeable broker = start(size, HOUR_MS);
                ScalingClient client =
                        new ScalingClient(((Supplier<?>) broker).get().toString())) {
            disconnectHolders(client, ((Supplier<?>) broker).get().toString(), size);
            Map<String, Work> works = new LinkedHashMap<>();
            for (String queue : List.of("replies", "jobs", "other")) {
                String selector = queue.equals("replies") ? "id = 'new'" : null;
                Population.Step open = (own, _) -> own.listen(own.queue(queue), selector);
                works.put("open a consumer of " + queue, measure(WorkCounter::total, Growth.CONSTANT, client, 0, open));
            }
            return works;
        }
    }

    private static void disconnectHolders(ScalingClient client, String uri, int count) throws Exception {
        List<JMSContext> holders = new ArrayList<>();
        try (FrameProxy proxy = new FrameProxy(URI.create(uri).getPort())) {
            ConnectionFactory factory = new EponaConnectionFactory(proxy.uri() + "?prefetchMessages=0");
            for (int i = 0; i < count; i++) {
                client.send(client.queue("replies"), "id", "r" + i);
                client.send(client.queue("jobs"));
                JMSContext holder = factory.createContext(JMSContext.CLIENT_ACKNOWLEDGE);
                holders.add(holder);
                assertNotNull(holder.createConsumer(client.queue("replies"), "id = 'r" + i + "'")
                        .receive(TIMEOUT_MS));
                assertNotNull(holder.createConsumer(client.queue("jobs")).receive(TIMEOUT_MS));
            }
            client.listen(client.queue("jobs"), null);
        } finally {
            holders.forEach(JMSContext::close);
        }
        assertEquals(count, client.admin.queue("jobs").inFlight());
    }

    private static Work measure(
            LongSupplier meter, Growth growth, ScalingClient client, int firstIndex, Population.Step step)
            throws Exception {
        long[] counts = new long[RUNS];
        for (int run = 0; run < RUNS; run++) {
            // Background work, such as compaction, would otherwise be counted in every run.
            assertTrue(run % 3 != 0 || ConditionPoller.await(ScalingTest::isQuiet, TIMEOUT_MS));
            long before = meter.getAsLong();
            step.run(client, firstIndex + run);
            counts[run] = meter.getAsLong() - before;
        }
        Arrays.sort(counts);
        return new Work(growth, counts[0], counts[RUNS / 2]);
    }

    private static boolean isQuiet() {
        long before = WorkCounter.total();
        LockSupport.parkNanos(QUIET_NS);
        return WorkCounter.total() == before;
    }

    private Closeable start(int size) throws ReflectiveOperationException {
        return start(size, 0);
    }

    private Closeable start(int size, int graceMs) throws ReflectiveOperationException {
        return (Closeable) loader.loadClass(CountedBroker.class.getName())
                .getConstructor(Path.class, int.class, int.class)
                .newInstance(directory.resolve(Integer.toString(size) + "-" + graceMs), size, graceMs);
    }
}
