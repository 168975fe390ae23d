package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.common.WithTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
@WithTestResource(ShippingTest.BrokerWithUsers.class)
class ShippingTest {
    @Inject
    Orders orders;

    @Test
    void shouldLogInAndShipAnOrderOf100Kb() {
        String item = "0123456789".repeat(10_240);

        orders.place(item);

        assertEquals("shipped " + item, orders.nextShipment(30_000));
    }

    /** A broker that rejects anonymous clients. Its users file was written by {@code epona users add}. */
    public static final class BrokerWithUsers implements QuarkusTestResourceLifecycleManager {
        private EponaBroker broker;

        @Override
        public Map<String, String> start() {
            try {
                Path users = Path.of("src/test/resources/users.txt");
                broker = EponaBroker.builder().inMemory().port(0).users(users).start();
            } catch (Exception e) {
                throw new IllegalStateException("cannot start the broker", e);
            }
            return Map.of("epona.url", broker.uri(), "epona.user", "shop", "epona.password", "only-for-tests");
        }

        @Override
        public void stop() {
            broker.close();
        }
    }
}
