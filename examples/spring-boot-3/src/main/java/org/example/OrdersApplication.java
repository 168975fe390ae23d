package org.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.core.JmsTemplate;

/** Sends an order, prints the response of {@link Shipping}, and exits. */
@SpringBootApplication
public class OrdersApplication {
    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(OrdersApplication.class, arguments)) {
            JmsTemplate template = context.getBean(JmsTemplate.class);
            template.convertAndSend("orders", "two horses");
            System.out.println("received: " + template.receiveAndConvert("shipments"));
        }
    }
}
