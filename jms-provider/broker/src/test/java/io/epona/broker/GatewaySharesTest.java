package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.Limits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewaySharesTest {
    private static final long MIB = 1 << 20;

    /** As a process with this heap and limit of open files has them. */
    private static Budgets budgets(long heapMib, int files) {
        return new Budgets(heapMib * MIB / 2, heapMib * MIB, files - files / 8 - 100);
    }

    private static Limits limits(int connections) {
        return new Limits(MIB, MIB, 0, connections);
    }

    @Test
    void shouldLeaveTheCoreEverythingWithoutGateways() {
        assertEquals(
                budgets(512, 1024),
                GatewayShares.of(budgets(512, 1024), limits(10_000), 0, true).core());
    }

    @ParameterizedTest
    @CsvSource({
        "512, 65536, 10000, 1, false, 8750",
        "512, 20000, 12000, 1, false, 10500",
        "1024, 40000, 24000, 2, false, 10500",
        "512, 65536, 99999, 1, false, 10922",
        "512, 65536, 99999, 1, true, 4681",
        "512, 1024, 10000, 2, false, 233"
    })
    void shouldDivideTheSocketsBetweenCoreAndGateways(
            long heapMib, int files, int connections, int gateways, boolean hasTls, int expected) {
        Budgets all = budgets(heapMib, files);

        GatewayShares shares = GatewayShares.of(all, limits(connections), gateways, hasTls);

        assertEquals(expected, shares.socketLimit());
        assertEquals(all.sockets(false), shares.core().sockets(false) + gateways * expected);
        assertTrue(shares.core().sockets(false) >= all.sockets(false) / 3);
    }

    @ParameterizedTest
    @CsvSource({"512, 1, 64", "512, 2, 32", "128, 2, 17"})
    void shouldShareTheBuffersButFitTheLongestMessage(long heapMib, int gateways, long expectedMib) {
        GatewayShares shares = GatewayShares.of(budgets(heapMib, 1024), limits(10_000), gateways, false);

        assertEquals(expectedMib * MIB, shares.bufferBytes());
        assertEquals(heapMib * MIB * 3 / 8, shares.core().heap());
    }
}
