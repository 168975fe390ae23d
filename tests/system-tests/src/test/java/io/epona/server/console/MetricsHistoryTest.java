package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The samples behind the console's charts. */
class MetricsHistoryTest {
    private static final int SAMPLES = 360;
    private static final long TIMEOUT_MS = 30_000;

    @TempDir
    private Path directory;

    private static List<?> await(HttpBrokerFixture rig, String destination, Predicate<List<?>> condition)
            throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (true) {
            List<?> rows = (List<?>) ConsoleRoutesTest.described(rig.get("/api/history?destination=" + destination))
                    .get("rows");
            if (!rows.isEmpty() && condition.test(rows)) {
                return rows;
            }
            assertTrue(System.nanoTime() < deadlineNs, () -> "unexpected history: " + rows);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private static List<Long> column(List<?> rows, String name) {
        return rows.stream()
                .map(row -> ((Number) ((Map<?, ?>) row).get(name)).longValue())
                .toList();
    }

    private static long sum(List<?> rows, String name) {
        return column(rows, name).stream().mapToLong(each -> each).sum();
    }

    private static Predicate<List<?>> shows(long received, long acknowledged, long messages) {
        return rows -> sum(rows, "received") == received
                && sum(rows, "acknowledged") == acknowledged
                && column(rows, "messages").get(rows.size() - 1) == messages;
    }

    @Test
    void shouldCountEveryMessageAndFsyncOfTheBrokerAndItsDestinations() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)
                        .onDisk(directory.resolve("data"))
                        .start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            rig.broker().sampleMetrics(Duration.ofMillis(100));
            context.createSharedDurableConsumer(context.createTopic("news"), "desk")
                    .close();
            await(rig, "queue://orders", shows(0, 0, 0));
            await(rig, "topic://news", shows(0, 0, 0));

            for (int i = 0; i < 3; i++) {
                context.createProducer().send(context.createQueue("orders"), "saddle");
            }
            context.createProducer().send(context.createTopic("news"), "hay");
            consumer.receive(TIMEOUT_MS);

            await(rig, "queue://orders", shows(3, 1, 2));
            await(rig, "topic://news", shows(1, 0, 1));
            List<?> total = await(rig, "", shows(4, 1, 3));
            assertTrue(
                    sum(total, "syncs") >= 4 && sum(total, "syncNs") > 0 && sum(total, "syncP99Ns") > 0,
                    total::toString);
        }
    }

    @Test
    void shouldKeepOnlyTheLatestSamplesInOrder() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            rig.broker().sampleMetrics(Duration.ofMillis(1));
            long firstMs = column(await(rig, "", _ -> true), "timeMs").getFirst();
            await(rig, "", rows -> column(rows, "timeMs").getFirst() > firstMs);
            rig.broker().sampleMetrics(Duration.ofHours(1));

            List<Long> times = column(await(rig, "", rows -> rows.size() == SAMPLES), "timeMs");

            assertEquals(times.stream().sorted().distinct().toList(), times);
        }
    }

    @Test
    void shouldSumAllDepthsAndSampleAnyDestinationOnRequest() throws Exception {
        int queues = 1_001;
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri());
                JMSContext context =
                        new EponaConnectionFactory(rig.broker().uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < queues; i++) {
                context.createProducer().send(context.createQueue("q" + i), "saddle");
            }
            context.commit();
            admin.createQueue("idle");
            rig.broker().sampleMetrics(Duration.ofMillis(100));

            await(rig, "", shows(queues, 0, queues));
            await(rig, "queue://idle", shows(0, 0, 0));

            admin.deleteQueue("idle", false);
            assertEquals(404, rig.get("/api/history?destination=queue://idle").statusCode());
        }
    }

    @Test
    void shouldShowAnAdministratorOfOneQueueOnlyItsHistory() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice", "desk");
        Path rights = Files.writeString(directory.resolve("rights.txt"), "allow desk all queue://orders\n");
        try (HttpBrokerFixture rig =
                new HttpBrokerFixture(users).withRights(rights).start()) {
            rig.ask("POST", "/api/destinations/create?destination=queue://orders", "alice");

            assertEquals(
                    200,
                    rig.ask("GET", "/api/history?destination=queue://orders", "alice")
                            .statusCode());
            assertEquals(
                    403,
                    rig.ask("GET", "/api/history?destination=queue://payroll", "alice")
                            .statusCode());
            assertEquals(403, rig.ask("GET", "/api/history", "alice").statusCode());
        }
    }
}
