package org.example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jms.core.JmsTemplate;

/** The empty URL selects the embedded broker, whatever the application's configuration says. */
@SpringBootTest(properties = "epona.url=")
class ShippingTest {
    @Test
    void shouldShipAnOrder(@Autowired JmsTemplate template) {
        template.convertAndSend("orders", "one saddle");

        assertThat(template.receiveAndConvert("shipments")).isEqualTo("shipped one saddle");
    }
}
