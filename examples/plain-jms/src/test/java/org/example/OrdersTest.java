package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a broker within the application. */
class OrdersTest {
    @Test
    void shouldOrderFromABrokerInThisProcess(@TempDir Path directory) throws Exception {
        try (EponaBroker broker = EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .vmName("orders")
                .start()) {
            assertEquals("two horses", Orders.order(broker.uri(), "two horses"));
            assertEquals("a cart", Orders.order(broker.vmUri(), "a cart"));
        }
    }
}
