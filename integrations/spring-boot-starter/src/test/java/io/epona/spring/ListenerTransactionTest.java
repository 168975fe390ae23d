package io.epona.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.jms.ConnectionFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;

/** The sends of a listener through the injected template belong to its transaction. */
class ListenerTransactionTest {
    static final class Shipping {
        private final AtomicInteger attempts = new AtomicInteger();
        private final JmsTemplate injected;
        private final CachingConnectionFactory ownFactory;

        Shipping(JmsTemplate injected, ConnectionFactory factory) {
            this.injected = injected;
            ownFactory = new CachingConnectionFactory(factory);
        }

        @JmsListener(destination = "orders")
        void ship(String order) {
            int attempt = attempts.incrementAndGet();
            injected.convertAndSend("events", "shipped " + attempt);
            new JmsTemplate(ownFactory).convertAndSend("attempts", attempt);
            if (attempt == 1) {
                throw new IllegalStateException("not yet");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"epona.pool.enabled=false", "spring.jms.client-id=shop"})
    void shouldRollBackWithTheListener(String setting) {
        try (var context = TestApplication.with(setting).and(Shipping.class).start()) {
            JmsTemplate template = context.getBean(JmsTemplate.class);

            template.convertAndSend("orders", "one saddle");

            List<Object> received = new ArrayList<>();
            List.of("events", "attempts", "attempts").forEach(queue -> received.add(template.receiveAndConvert(queue)));
            context.getBean(Shipping.class).ownFactory.destroy();
            assertEquals(List.of("shipped 2", 1, 2), received);
        }
    }
}
