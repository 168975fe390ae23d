package org.example;

import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;

@Component
class Shipping {
    /** The order is consumed and the shipment sent in one local transaction. */
    @JmsListener(destination = "orders", concurrency = "1-5")
    @SendTo("shipments")
    String ship(String order) {
        return "shipped " + order;
    }
}
