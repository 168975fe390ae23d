package org.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.core.JmsClient;

/** Sends an order, prints the response of {@link Shipping}, and exits. */
@SpringBootApplication
public class OrdersApplication {
    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(OrdersApplication.class, arguments)) {
            JmsClient client = context.getBean(JmsClient.class);
            client.destination("orders").send("two horses");
            System.out.println("received: "
                    + client.destination("shipments").receive(String.class).orElseThrow());
        }
    }
}
