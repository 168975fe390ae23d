package org.example;

import org.apache.camel.builder.RouteBuilder;

/** Routes that name nothing of Epona. */
public final class OrderRoutes extends RouteBuilder {
    @Override
    public void configure() {
        // The receive and the send are one local transaction: after an exception, the order is redelivered.
        from("jms:queue:orders?transacted=true&concurrentConsumers=2")
                .routeId("ship")
                .transform(simple("shipped: ${body}"))
                .to("jms:queue:shipments");

        // Camel sends the result to the request's JMSReplyTo.
        from("jms:queue:prices").transform(simple("${body}: 12 coins"));
    }
}
