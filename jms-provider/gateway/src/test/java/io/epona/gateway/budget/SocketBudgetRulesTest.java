package io.epona.gateway.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Seeds;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the buffers that each of two gateways has in the Helm chart's default heap. */
class SocketBudgetRulesTest {
    private static final int MIB = 1 << 20;
    private static final long BUFFERS = 51L * MIB;
    private static final long HOUR_MS = 3_600_000;

    private final SimulatedGateway gateway = new SimulatedGateway(Seeds.any(), BUFFERS, 16 * MIB);

    private List<SimulatedClient> connect(int count, boolean hasLogin, Consumer<SimulatedClient> behaviour) {
        List<SimulatedClient> clients =
                Stream.generate(() -> gateway.connect(hasLogin)).limit(count).toList();
        clients.forEach(behaviour);
        return clients;
    }

    private static long closed(List<SimulatedClient> clients) {
        return clients.stream().filter(client -> !client.isOpen).count();
    }

    @Test
    void shouldDivideNoMoreThanTheBuffers() {
        assertTrue(gateway.limits.buffers() <= BUFFERS, gateway.limits.toString());
    }

    @Test
    void shouldCompleteMessagesWhoseStartsWouldFillTheBuffers() {
        List<SimulatedClient> senders = connect(200, true, client -> client.send(2, () -> 16 * MIB));

        gateway.runUntil(() -> senders.stream().allMatch(SimulatedClient::isDone), HOUR_MS);

        assertEquals(0, closed(senders));
    }

    @Test
    void shouldReadShortMessagesWhileLongOnesWait() {
        connect(50, true, client -> client.send(5, () -> 10 * MIB).bytesPerStep = 100_000);
        gateway.runFor(5_000);

        gateway.runUntil(gateway.connect(true).send(20, () -> 10_000)::isDone, 2_000);
    }

    @Test
    void shouldReadLongMessagesWhileOtherSendersAreBlocked() {
        connect(20, true, client -> client.send(5, () -> 10 * MIB).blockedUntilMs = HOUR_MS);
        gateway.runFor(5_000);

        gateway.runUntil(gateway.connect(true).send(1, () -> 10 * MIB)::isDone, 2_000);
    }

    @Test
    void shouldReadLongMessagesWhileAConsumerIsThrottled() {
        SimulatedClient throttled = gateway.connect(true).receive("jobs", true, 5, () -> 100);
        throttled.jobMs = HOUR_MS;
        gateway.runFor(1_000);
        throttled.send(10_000, () -> 10_000).blockedUntilMs = HOUR_MS;
        throttled.isThrottled = true;
        gateway.runFor(5_000);

        gateway.runUntil(gateway.connect(true).send(1, () -> 10 * MIB)::isDone, 2_000);
    }

    @Test
    void shouldKeepStalledClientsWhileNobodyNeedsTheirRoom() {
        connect(1, true, client -> client.send(1, () -> 16 * MIB).writeLimit = 15 * MIB);
        connect(3, true, client -> client.receive("feed", false, 500, () -> 10_000).isReading = false);
        connect(1, true, client -> client.receive("scans", false, 5, () -> 16 * MIB).isReading = false);

        gateway.runFor(HOUR_MS);

        assertEquals(0, closed(gateway.clients));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void shouldCloseASenderThatStallsOrTricklesForOneThatWaits(int bytesPerStep) {
        SimulatedClient stalled = gateway.connect(true).send(1, () -> 16 * MIB);
        gateway.runUntil(() -> stalled.partialInput() > 10 * MIB, 1_000);
        stalled.bytesPerStep = bytesPerStep;

        gateway.runUntil(gateway.connect(true).send(1, () -> 10 * MIB)::isDone, InputPool.STALL_MS + 2_000);

        assertTrue(stalled.evictedMs >= InputPool.STALL_MS, stalled.evictionReason);
    }

    @Test
    void shouldCloseClientsWithoutALoginFirst() {
        List<SimulatedClient> known = connect(10, true, client -> client.send(1, () -> MIB).writeLimit = 120_000);
        gateway.runFor(60_000);
        List<SimulatedClient> unknown = connect(300, false, client -> client.send(1, () -> MIB).writeLimit = 60_000);
        gateway.runFor(1_000);
        connect(1, true, client -> client.send(1, () -> 16 * MIB).bytesPerStep = 10_000);
        gateway.runFor(1_000);

        gateway.runUntil(gateway.connect(true).send(1, () -> 50_000)::isDone, 10_000);

        assertTrue(closed(unknown) > 0);
        assertEquals(0, closed(known));
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 60_000, 200_000, 8 * MIB})
    void shouldServeAQueueAtOnceBesideStalledSubscribers(int length) {
        connect(500, true, client -> client.receive("feed", false, 100, () -> length).isReading = false);
        gateway.runFor(5_000);

        gateway.runUntil(gateway.connect(true).receive("scans", true, 1, () -> 8 * MIB)::isDone, 1_000);
        gateway.runUntil(gateway.connect(true).receive("jobs", true, 50, () -> 10_000)::isDone, 1_000);

        assertEquals(0, closed(gateway.clients));
    }

    @Test
    void shouldCloseAStalledSubscriberForAnotherOfItsTopic() {
        SimulatedClient stalled = gateway.connect(true).receive("feed", false, 1, () -> 10 * MIB);
        stalled.isReading = false;
        gateway.runFor(1_000);

        gateway.runUntil(gateway.connect(true).receive("feed", false, 1, () -> 10 * MIB)::isDone, 25_000);

        assertNotNull(stalled.evictionReason);
        assertTrue(stalled.evictedMs >= DeliveryPool.STALL_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000, 200_000})
    void shouldGiveEveryWorkerAJobHoweverLongTheJobsTake(int length) {
        List<SimulatedClient> workers =
                connect(2_000, true, client -> client.receive("jobs", true, 200, () -> length).jobMs = HOUR_MS);

        gateway.runFor(60_000);

        assertEquals(0, closed(workers));
        assertTrue(workers.stream().allMatch(worker -> worker.unsettledCount() > 0));
        assertTrue(gateway.usage.pausedReceivers() > 0);
        gateway.runUntil(gateway.connect(true).receive("scans", true, 1, () -> 16 * MIB)::isDone, 1_000);
    }

    @Test
    void shouldKeepWorkersWhoseMessagesFillTheBuffers() {
        List<SimulatedClient> workers =
                connect(5, true, client -> client.receive("jobs", true, 3, () -> 16 * MIB).jobMs = 120_000);

        gateway.runUntil(() -> workers.stream().allMatch(SimulatedClient::isDone), HOUR_MS);

        assertEquals(0, closed(workers));
    }

    @Test
    void shouldCloseOnlyTheClientWithMostStateBeyondTheLimit() {
        SimulatedClient greedy = gateway.connect(true);
        greedy.stateBytes = Account.STATE_FLOOR + gateway.limits.state() - 1;
        SimulatedClient modest = gateway.connect(true);
        modest.stateBytes = Account.STATE_FLOOR + 1;
        gateway.runFor(1_000);
        assertTrue(greedy.isOpen);

        modest.stateBytes++;
        modest.account.update();

        assertFalse(greedy.isOpen);
        assertTrue(modest.isOpen);
    }
}
