package org.example;

import jakarta.jms.ConnectionFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnThreading;
import org.springframework.boot.jms.ConnectionFactoryUnwrapper;
import org.springframework.boot.jms.autoconfigure.DefaultJmsListenerContainerFactoryConfigurer;
import org.springframework.boot.thread.Threading;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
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

    /** Boot does not apply {@code spring.threads.virtual.enabled} to JMS listeners by itself. */
    @Bean
    @ConditionalOnThreading(Threading.VIRTUAL)
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
            DefaultJmsListenerContainerFactoryConfigurer configurer, ConnectionFactory connections) {
        DefaultJmsListenerContainerFactory factory = new DefaultJmsListenerContainerFactory();
        configurer.configure(factory, ConnectionFactoryUnwrapper.unwrapCaching(connections));
        factory.setTaskExecutor(new VirtualThreadTaskExecutor("listener-"));
        return factory;
    }
}
