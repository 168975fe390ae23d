package org.example;

import io.epona.jms.destination.EponaTopic;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsClient;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;

@Component
class Billing {
    private final JmsClient client;
    private final Payments payments;

    Billing(JmsClient client, Payments payments) {
        this.client = client;
        this.payments = payments;
    }

    @JmsListener(destination = "app.orders")
    void bill(Message<Order> order, @Header(name = "attempt", defaultValue = "1") int attempt) {
        if (payments.tryCharge(order.getPayload())) {
            client.destination(new EponaTopic("app.paid")).send(order.getPayload());
        } else if (attempt < 5) {
            Message<Order> retry = MessageBuilder.fromMessage(order)
                    .setHeader("attempt", attempt + 1)
                    .build();
            client.destination("app.orders").withDeliveryDelay(attempt * 1_000L).send(retry);
        } else {
            client.destination("app.unpaid").send(order);
        }
    }
}
