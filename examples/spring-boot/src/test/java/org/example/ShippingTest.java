package org.example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.util.ReflectionTestUtils;

/** The empty URL selects the embedded broker, whatever the application's configuration says. */
@SpringBootTest(properties = "epona.url=")
class ShippingTest {
    @Test
    void shouldShipAnOrder(@Autowired JmsTemplate template) {
        template.convertAndSend("orders", "one saddle");

        assertThat(template.receiveAndConvert("shipments")).isEqualTo("shipped one saddle");
    }

    /** By bean name, because {@code HealthEndpoint} is in different packages in Boot 3 and 4. */
    @Test
    void shouldBeHealthy(@Autowired ApplicationContext context) {
        Object health = ReflectionTestUtils.invokeMethod(context.getBean("healthEndpoint"), "health");

        assertThat(health)
                .extracting("components.jms")
                .extracting("status.code", "details.url")
                .satisfiesExactly(
                        status -> assertThat(status).isEqualTo("UP"),
                        url -> assertThat(url).asString().startsWith("vm://"));
    }
}
