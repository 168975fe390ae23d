package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.Budgets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewaySharesTest {
    private static final long MIB = 1 << 20;
    private static final int MESSAGE_SIZE = 16 << 20;

    /** As a process with this heap and limit of open files has them. */
    private static Budgets budgets(long heapMib, int files) {
        return new Budgets(heapMib * MIB / 2, heapMib * MIB, files - files / 8 - 100);
    }

    @Test
    void shouldLeaveTheCoreEverythingWithoutGateways() {
        assertEquals(
                budgets(512, 1024),
                GatewayShares.of(budgets(512, 1024), MESSAGE_SIZE, 0, true).core());
    }

    @ParameterizedTest
    @CsvSource({
        "512, 20000, 1, false, 10922",
        "1024, 40000, 2, false, 10922",
        "512, 20000, 1, true, 4681",
        "512, 1024, 2, false, 233"
    })
    void shouldDivideTheSocketsBetweenCoreAndGateways(
            long heapMib, int files, int gateways, boolean hasTls, int expected) {
        Budgets all = budgets(heapMib, files);

        GatewayShares shares = GatewayShares.of(all, MESSAGE_SIZE, gateways, hasTls);

        assertEquals(expected, shares.socketLimit());
        assertEquals(all.sockets(false), shares.core().sockets(false) + gateways * expected);
        assertTrue(shares.core().sockets(false) >= all.sockets(false) / 3);
    }

    @ParameterizedTest
    @CsvSource({"512, 1, 64", "512, 2, 32", "128, 2, 18"})
    void shouldShareTheBuffersButFitTheLongestMessage(long heapMib, int gateways, long expectedMib) {
        GatewayShares shares = GatewayShares.of(budgets(heapMib, 1024), MESSAGE_SIZE, gateways, false);

        assertEquals(expectedMib * MIB, shares.bufferBytes());
        assertEquals(heapMib * MIB * 3 / 8, shares.core().heap());
    }
}
