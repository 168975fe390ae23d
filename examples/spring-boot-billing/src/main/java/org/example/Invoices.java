package org.example;

import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsClient;
import org.springframework.stereotype.Component;

@Component
class Invoices {
    private final JmsClient client;

    Invoices(JmsClient client) {
        this.client = client;
    }

    @JmsListener(id = "invoices", destination = "app.paid", subscription = "invoices", containerFactory = "topics")
    void write(Order order) {
        client.destination("app.invoices").send("invoice for " + order.id());
    }
}
