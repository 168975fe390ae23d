package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.EponaBroker;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.AdviceWith;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrderRoutesTest {
    private EponaBroker broker;
    private CamelContext camel;

    @BeforeEach
    void createBrokerAndRoutes() throws Exception {
        broker = EponaBroker.builder().inMemory().port(0).start();
        camel = Orders.camel(broker.uri());
    }

    @AfterEach
    void stop() {
        camel.stop();
        broker.close();
    }

    @Test
    void shouldReplyToARequestOf100Kb() {
        String item = "0123456789".repeat(10_240);
        camel.start();

        assertEquals(item + ": 12 coins", camel.createProducerTemplate().requestBody("jms:queue:prices", item));
    }

    @Test
    void shouldRollBackTheSendAndRedeliverWhenTheRouteFails() throws Exception {
        AdviceWith.adviceWith(
                camel,
                "ship",
                route -> route.weaveAddLast()
                        .filter(route.header("JMSRedelivered").isEqualTo(false))
                        .throwException(new IllegalStateException("the first attempt fails")));
        camel.start();

        camel.createProducerTemplate().sendBody("jms:queue:orders", "two horses");

        assertEquals("shipped: two horses", receiveShipment(30_000));
        assertNull(receiveShipment(500));
    }

    private Object receiveShipment(long timeoutMs) {
        return camel.createConsumerTemplate().receiveBody("jms:queue:shipments", timeoutMs);
    }
}
