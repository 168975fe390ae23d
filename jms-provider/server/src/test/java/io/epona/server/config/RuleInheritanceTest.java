package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.key.DestinationKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleInheritanceTest {
    private static final String ORDERS = "destinations.app.orders.maxDeliveries=5";
    private static final String LIMIT = "destinations.#.maxBytes=1000000";

    @TempDir
    Path directory;

    private ServerConfiguration read(List<String> lines) throws Exception {
        return ServerConfiguration.read(Files.write(directory.resolve("epona.properties"), lines), Map.of());
    }

    private static List<String> values(ServerConfiguration configuration, String name) {
        return List.of(
                configuration.destinationText(name, DestinationKey.MAX_DELIVERIES),
                configuration.destinationText(name, DestinationKey.MAX_MESSAGES),
                configuration.destinationText(name, DestinationKey.MAX_BYTES));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void shouldTakeEachKeyFromTheNarrowestPatternInAnyOrder(int rotation) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                ORDERS,
                "destinations.app.#.maxMessages=20",
                "destinations.#.maxMessages=30",
                "destinations.#.maxDeliveries=7",
                LIMIT));
        Collections.rotate(lines, rotation);

        ServerConfiguration configuration = read(lines);

        assertEquals(List.of("5", "20", "1000000"), values(configuration, "app.orders"));
        assertEquals(List.of("7", "20", "1000000"), values(configuration, "app.other"));
        assertEquals(List.of("7", "30", "1000000"), values(configuration, "other"));
        assertEquals(List.of(), configuration.warnings());
    }

    @Test
    void shouldLetANarrowerPatternRemoveALimit() throws Exception {
        ServerConfiguration configuration = read(List.of(LIMIT, "destinations.logs.maxBytes=0"));

        assertEquals("0", configuration.destinationText("logs", DestinationKey.MAX_BYTES));
    }

    @Test
    void shouldAcceptTheKeyOfInheritanceOnlyIfItIsTrue() throws Exception {
        ServerConfiguration configuration = read(List.of("destinations.inherit=true", ORDERS, LIMIT));
        ConfigException refusal =
                assertThrows(ConfigException.class, () -> read(List.of("destinations.inherit=false")));

        assertEquals(List.of("5", "0", "1000000"), values(configuration, "app.orders"));
        assertEquals(List.of(), configuration.warnings());
        assertTrue(
                refusal.getMessage().contains("value=false allowed=true, because patterns always inherit"),
                refusal::getMessage);
    }
}
