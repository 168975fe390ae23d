package org.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jms.core.JmsClient;
import org.springframework.messaging.Message;

/** The empty URL selects the embedded broker, whatever the application's configuration says. */
@SpringBootTest(properties = "epona.url=")
class ShippingTest {
    @Autowired
    private JmsClient client;

    @Test
    void shouldShipAnOrder() {
        client.destination("orders").send("one saddle");

        assertThat(client.destination("shipments").receive(String.class)).contains("shipped one saddle");
    }

    @Test
    void shouldCarryTheTraceFromTheOrderToItsShipment(@Autowired Tracer tracer) {
        ScopedSpan checkout = tracer.startScopedSpan("checkout");
        client.destination("orders").send("one bridle");
        checkout.end();

        Message<?> shipment = client.destination("shipments").receive().orElseThrow();
        assertThat(shipment.getHeaders().get("traceparent", String.class))
                .contains(checkout.context().traceId());
    }

    @Test
    void shouldBeHealthy(@Autowired HealthEndpoint health) {
        assertThat(health.healthForPath("jms").getStatus()).isEqualTo(Status.UP);
    }
}
