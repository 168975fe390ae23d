package io.epona.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.jms.ExceptionListener;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;

/** The failure of a listener container does not reach the templates of other threads. */
class ListenerFailureTest {
    static final class Rejected {
        @JmsListener(id = "rejected", destination = "orders", selector = "region =")
        void receive(String order) {
            throw new AssertionError(order);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"epona.pool.enabled=false", "spring.jms.client-id=shop"})
    void shouldKeepTheSessionOfATemplateOpen(String setting) {
        try (var context = TestApplication.with(setting, "spring.jms.listener.auto-startup=false")
                .and(Rejected.class)
                .start()) {
            JmsTemplate template = context.getBean(JmsTemplate.class);
            var container = (DefaultMessageListenerContainer)
                    context.getBean(JmsListenerEndpointRegistry.class).getListenerContainer("rejected");
            ExceptionListener configured = container.getExceptionListener();
            AtomicBoolean isReported = new AtomicBoolean();
            container.setExceptionListener(e -> {
                configured.onException(e);
                isReported.set(true);
            });

            template.execute("events", (session, producer) -> {
                container.start();
                TestApplication.await("the container's failure", isReported::get);
                producer.send(session.createTextMessage("still open"));
                return null;
            });

            assertEquals("still open", template.receiveAndConvert("events"));
        }
    }
}
