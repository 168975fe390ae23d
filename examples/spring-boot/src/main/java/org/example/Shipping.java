package org.example;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;

@Component
class Shipping {
    private static final Logger LOG = LoggerFactory.getLogger(Shipping.class);

    /** The order is consumed and the shipment sent in one local transaction. */
    @JmsListener(destination = "orders", concurrency = "1-5")
    @SendTo("shipments")
    String ship(String order) {
        LOG.info("shipping an order: thread={}", Thread.currentThread());
        return "shipped " + order;
    }
}
