package org.example;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import org.apache.camel.CamelContext;
import org.apache.camel.component.jms.JmsComponent;
import org.apache.camel.impl.DefaultCamelContext;

/** Asks for a price and places an order, through {@link OrderRoutes}. */
public final class Orders {
    private Orders() {}

    /** Uses the broker of the system property {@code epona.url}, or else an embedded one. */
    @SuppressWarnings("try") // CamelContext.close() declares Exception.
    public static void main(String[] arguments) throws Exception {
        String url = System.getProperty("epona.url");
        try (EponaBroker embedded =
                        url == null ? EponaBroker.builder().inMemory().port(0).start() : null;
                CamelContext camel = camel(embedded == null ? url : embedded.uri())) {
            camel.start();
            var producer = camel.createProducerTemplate();
            System.out.println(producer.requestBody("jms:queue:prices", "oats"));
            producer.sendBody("jms:queue:orders", "two horses");
            System.out.println(camel.createConsumerTemplate().receiveBody("jms:queue:shipments", 30_000));
        }
    }

    static CamelContext camel(String url) throws Exception {
        CamelContext camel = new DefaultCamelContext();
        camel.addComponent("jms", JmsComponent.jmsComponent(new EponaConnectionFactory(url)));
        camel.addRoutes(new OrderRoutes());
        return camel;
    }
}
