package org.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.awaitility.Awaitility.await;

import io.epona.jms.destination.EponaTopic;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.jms.ConnectionFactoryUnwrapper;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsClient;
import org.springframework.jms.listener.DefaultMessageListenerContainer;

@SpringBootTest(properties = "epona.url=")
class BillingTest {
    @Autowired
    private JmsClient client;

    @Autowired
    private Checkout checkout;

    private DefaultMessageListenerContainer invoices;

    /** A topic delivers only to the subscriptions that exist, and the listener creates its own in the background. */
    @BeforeEach
    void awaitSubscription(@Autowired JmsListenerEndpointRegistry listeners) {
        invoices = (DefaultMessageListenerContainer) listeners.getListenerContainer("invoices");
        await().atMost(Duration.ofSeconds(30)).until(invoices::isRegisteredWithDestination);
    }

    @Test
    void shouldRetryAnOrderThatHasADuplicateId() {
        checkout.place(List.of(new Order("retried", 2)));

        assertThat(client.destination("app.invoices").receive(String.class)).contains("invoice for retried");
    }

    @Test
    void shouldGiveUpAfterTheLastAttempt() {
        client.destination("app.orders").send(new Order("unpaid", 2), Map.of("attempt", 5));

        assertThat(client.destination("app.unpaid").receive(Order.class)).contains(new Order("unpaid", 2));
    }

    @Test
    void shouldSendNoOrderOfAFailedCheckout() {
        assertThatNullPointerException().isThrownBy(() -> checkout.place(Arrays.asList(new Order("lost", 2), null)));
        checkout.place(List.of(new Order("next", 2)));

        assertThat(client.destination("app.invoices").receive(String.class)).contains("invoice for next");
    }

    @Test
    void shouldKeepEventsWhileTheListenerIsDown() {
        invoices.shutdown();

        client.destination(new EponaTopic("app.paid")).send(new Order("offline", 2));
        invoices.initialize();
        invoices.start();

        assertThat(client.destination("app.invoices").receive(String.class)).contains("invoice for offline");
    }

    @Test
    void shouldSendJsonWithAShortTypeName(@Autowired ConnectionFactory connections) throws JMSException {
        client.destination("app.plain").send(new Order("json", 2));

        try (JMSContext context =
                        ConnectionFactoryUnwrapper.unwrapCaching(connections).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("app.plain"))) {
            Message message = consumer.receive(30_000);
            assertThat(message.getBody(String.class)).isEqualTo("{\"id\":\"json\",\"horses\":2}");
            assertThat(message.getStringProperty("_type")).isEqualTo("order");
        }
    }
}
