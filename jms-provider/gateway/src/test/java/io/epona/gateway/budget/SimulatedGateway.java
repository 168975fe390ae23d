package io.epona.gateway.budget;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.gateway.GatewayUsage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A budget with simulated clients and a simulated clock. After each step it checks what the clients really hold. */
final class SimulatedGateway {
    static final int STEP_MS = 100;

    final BudgetLimits limits;
    final SocketBudget budget;
    final Random random;
    final List<SimulatedClient> clients = new ArrayList<>();
    long nowMs;
    GatewayUsage usage;
    /** Whether a client waited for the budget when the latest tick began. */
    boolean wasAnyWaiting;

    SimulatedGateway(long seed, long bufferBytes, int messageSize) {
        this.random = new Random(seed);
        this.limits = BudgetLimits.of(10_000, bufferBytes, messageSize);
        this.budget = new SocketBudget(limits, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    }

    SimulatedClient connect(boolean hasLogin) {
        SimulatedClient client = new SimulatedClient(this, hasLogin);
        clients.add(client);
        return client;
    }

    void runFor(long durationMs) {
        long endMs = nowMs + durationMs;
        runUntil(() -> nowMs >= endMs, durationMs);
    }

    void runUntil(BooleanSupplier condition, long limitMs) {
        long endMs = nowMs + limitMs;
        while (!condition.getAsBoolean()) {
            assertTrue(nowMs < endMs, () -> "not reached: nowMs=" + nowMs + " usage=" + usage);
            step();
        }
    }

    private void step() {
        nowMs += STEP_MS;
        Collections.shuffle(clients, random);
        for (SimulatedClient client : clients) {
            if (client.isOpen) {
                client.step();
            }
        }
        if (nowMs % SocketBudget.TICK_MS == 0) {
            wasAnyWaiting = clients.stream().anyMatch(client -> client.isOpen && client.isWaiting());
            usage = budget.tick();
        }
        checkMemory();
    }

    private void checkMemory() {
        long input = 0;
        long output = 0;
        long unsettled = 0;
        for (SimulatedClient client : clients) {
            if (client.isOpen) {
                input += Math.max(0, client.partialInput() + client.queuedInput() - 2 * Account.INPUT_FLOOR);
                output += client.unsentOutput();
                unsettled += Math.max(0, client.unsettledCount() - 1);
            }
        }
        assertTrue(input <= limits.input() + limits.inputReserve(), "input=" + input + " " + limits);
        assertTrue(output <= limits.shortDeliveries() + limits.longDeliveries(), "output=" + output + " " + limits);
        assertTrue(unsettled <= limits.unsettledCount(), "unsettled=" + unsettled + " " + limits);
    }
}
