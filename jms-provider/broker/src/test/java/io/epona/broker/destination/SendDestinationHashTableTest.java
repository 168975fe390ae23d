package io.epona.broker.destination;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SendDestinationHashTableTest {
    private final SendDestinationHashTable table = new SendDestinationHashTable();
    private final Map<String, SendDestination> expected = new HashMap<>();

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    private void add(String name) {
        SendDestination destination = SendDestination.of(new MessageQueue(1, name, true, _ -> {}));
        table.add(destination);
        expected.put(name, destination);
    }

    @Test
    void shouldFindWhatWasAddedAndNotRemoved() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        for (int step = 0; step < 20_000; step++) {
            String name = "straße." + random.nextInt(500);
            if (!expected.containsKey(name)) {
                add(name);
            } else if (random.nextBoolean()) {
                assertSame(expected.remove(name), table.remove(bytes(name)), "seed=" + seed);
            }
            String other = "straße." + random.nextInt(500);
            assertSame(expected.get(other), table.find(bytes(other)), "seed=" + seed);
        }
    }

    @Test
    void shouldDistinguishNamesWithAnyDifference() {
        List<String> names =
                List.of("", "a", "b", "ab", "orders", "orders.eu", "orders.us", "orders.eu.1", "orders.eu.2");
        names.forEach(this::add);
        assertSame(expected.get("orders.eu"), table.remove(bytes("orders.eu")));

        for (String name : names) {
            assertSame(name.equals("orders.eu") ? null : expected.get(name), table.find(bytes(name)), name);
        }
        assertSame(null, table.find(bytes("Orders.eu.1")));
        assertSame(null, table.find(bytes("orders.eu.1 ")));
    }

    @Test
    void shouldFindNumberedNamesAtTheFirstProbe() {
        for (int i = 0; i < 10_000; i++) {
            add("orders." + i);
        }
        long atFirst = expected.keySet().stream()
                .filter(name -> table.isAtHomeSlot(bytes(name)))
                .count();
        assertTrue(atFirst > 7_000, () -> "atFirst=" + atFirst);
    }
}
