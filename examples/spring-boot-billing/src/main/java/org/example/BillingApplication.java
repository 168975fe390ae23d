package org.example;

import java.util.List;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.core.JmsClient;

/** Places an order, prints the invoice that {@link Invoices} writes, and exits. */
@SpringBootApplication
public class BillingApplication {
    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(BillingApplication.class, arguments)) {
            context.getBean(Checkout.class).place(List.of(new Order("order-" + UUID.randomUUID(), 2)));
            JmsClient client = context.getBean(JmsClient.class);
            System.out.println("received: "
                    + client.destination("app.invoices").receive(String.class).orElseThrow());
        }
    }
}
