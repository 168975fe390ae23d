package io.epona.gateway.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.gateway.GatewayUsage;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Random crowds of healthy and stalled clients. Memory stays within the limits, every healthy client finishes and is
 * never closed, nobody is closed unless another waits, and nothing is left in the end.
 */
class BudgetSimulationTest {
    private static final long DAY_MS = 24 * 3_600_000L;
    private static final int KINDS = 8;

    private final Set<String> reached = new TreeSet<>();

    @TestFactory
    Stream<DynamicTest> shouldServeEveryHealthyClientWithinTheBudget() {
        LongStream seeds = Seeds.series(5, Long.getLong("epona.rounds", 40));
        return SeedTests.withCoverage(SeedTests.of(seeds, this::run), this::checkCoverage);
    }

    private void checkCoverage() {
        assertEquals(
                Set.of(
                        "paused receivers",
                        "paused senders",
                        "this client does not complete its frame",
                        "this client does not complete its message",
                        "this client does not read"),
                reached);
    }

    private void run(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        int messageSize = 64 * 1024 << random.nextInt(9);
        SimulatedGateway gateway =
                new SimulatedGateway(seed, messageSize + (2L << 20 << random.nextInt(5)), messageSize);
        int kinds = random.nextInt(1 << KINDS);
        List<SimulatedClient> healthy = new ArrayList<>();

        for (int wave = 0; wave < 6; wave++) {
            for (int i = random.nextInt(40); i > 0; i--) {
                int kind = random.nextInt(KINDS);
                if ((kinds >> kind & 1) == 1) {
                    connect(gateway, kind, messageSize, healthy);
                }
            }
            gateway.runFor(1_000L * (1 + random.nextInt(15)));
            note(gateway.usage);
            if (!healthy.isEmpty()) {
                healthy.remove(random.nextInt(healthy.size())).close();
            }
        }
        gateway.runUntil(() -> healthy.stream().allMatch(client -> client.isDone() || !client.isOpen), DAY_MS);

        healthy.forEach(client -> assertNull(client.evictionReason));
        for (SimulatedClient client : gateway.clients) {
            if (client.evictionReason != null) {
                reached.add(client.evictionReason.replaceAll(".*, and |:.*", ""));
            }
            client.close();
        }
        GatewayUsage usage = gateway.budget.tick();
        assertEquals(new GatewayUsage(0, gateway.limits.buffers(), 0, 0, usage.evictions()), usage);
        assertTrue(gateway.budget.unsettled().allowance("jobs", 0) > gateway.limits.unsettledCount() * 66 / 100);
    }

    private void note(GatewayUsage usage) {
        if (usage.pausedSenders() > 0) {
            reached.add("paused senders");
        }
        if (usage.pausedReceivers() > 0) {
            reached.add("paused receivers");
        }
    }

    private static void connect(SimulatedGateway gateway, int kind, int messageSize, List<SimulatedClient> healthy) {
        Random random = gateway.random;
        int longest = random.nextInt(3) == 0 ? messageSize : 1 + (messageSize >> random.nextInt(14));
        IntSupplier lengths = () -> random.nextInt(4) == 0 ? longest : 1 + random.nextInt(longest);
        int count = Math.min(2_000, 2 + (2 << 20) / longest);
        SimulatedClient client = gateway.connect(kind != 0);
        client.bytesPerStep = Math.max(4_096, longest / 200) << random.nextInt(10);
        switch (kind) {
            case 0 -> client.send(1, () -> 100_000).writeLimit = random.nextInt(100_000);
            case 1 -> client.send(count, lengths).writeLimit = random.nextInt(2 * longest);
            case 2 -> client.receive("topic" + random.nextInt(3), false, count, lengths).isReading = false;
            case 3 -> client.send(count, lengths);
            case 4 -> client.send(count, lengths).blockedUntilMs = gateway.nowMs + 1_000L * random.nextInt(60);
            case 5 -> client.receive("topic" + random.nextInt(3), false, count, lengths);
            case 6 -> client.send(count, lengths).receive("queue" + random.nextInt(3), true, count, lengths);
            default -> {
                client.receive("jobs", true, 10, () -> 1 + random.nextInt(Math.min(longest, 60_000)));
                client.jobMs = 1_000L * random.nextInt(60);
                client.readsAhead = random.nextBoolean();
            }
        }
        if (kind > 2) {
            healthy.add(client);
        }
    }
}
