package org.example;

import jakarta.jms.ConnectionFactory;
import java.util.List;
import java.util.Map;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

@Component
class Checkout {
    private final JmsClient client;
    private final TransactionTemplate transaction;

    Checkout(JmsClient client, ConnectionFactory connections) {
        this.client = client;
        transaction = new TransactionTemplate(new JmsTransactionManager(connections));
    }

    /** Sends all orders, or none if this method throws. */
    void place(List<Order> orders) {
        transaction.executeWithoutResult(_ -> {
            for (Order order : orders) {
                client.destination("app.orders").send(order, Map.of("JMS_Epona_DuplicateId", order.id()));
            }
        });
    }
}
