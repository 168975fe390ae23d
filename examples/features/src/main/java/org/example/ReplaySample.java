package org.example;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.NamedReplay;
import io.epona.jms.admin.Replay;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;

/** Replays orders that were consumed, and subscribes to prices that were published earlier. */
public final class ReplaySample {
    private static final Map<String, String> KEEP_A_DAY = Map.of("retentionMs", "86400000");
    private static final long TIMEOUT_MS = 10_000;

    public static void main(String... arguments) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(arguments[0]);
                JMSContext context = new EponaConnectionFactory(arguments[0]).createContext()) {
            replayOrders(admin, context);
            readPrices(admin, context);
        }
    }

    private static void replayOrders(EponaAdmin admin, JMSContext context) throws JMSException {
        admin.setQueueProperties("orders", true, KEEP_A_DAY);
        admin.createQueue("audit");
        Instant since = InstantSource.system().instant().minusSeconds(1);
        Queue orders = context.createQueue("orders");
        context.createProducer().setProperty("region", "north").send(orders, "two horses");
        context.createProducer().setProperty("region", "south").send(orders, "one saddle");
        JMSConsumer consumer = context.createConsumer(orders);
        print(consumer);
        print(consumer);

        Replay north = Replay.ofQueue("orders", since).selecting("region = 'north'");
        long count = admin.replay(north, soFar -> {});
        System.out.println(count + " came again");
        print(consumer);

        NamedReplay audit = admin.namedReplay("audit", north.into("audit"));
        audit.finish(audit.begin().number(), soFar -> {});
        print(context.createConsumer(context.createQueue("audit")));
    }

    private static void readPrices(EponaAdmin admin, JMSContext context) throws JMSException {
        admin.setTopicProperties("prices", true, KEEP_A_DAY);
        Topic prices = context.createTopic("prices");
        context.createProducer().send(prices, "oats 12");

        JMSConsumer recent = context.createConsumer(context.createTopic("prices?from=-2h"));
        JMSConsumer all = context.createSharedDurableConsumer(EponaJms.beginningAt(prices, "start"), "reader");
        print(recent);
        print(all);
    }

    private static void print(JMSConsumer consumer) throws JMSException {
        Message message = consumer.receive(TIMEOUT_MS);
        System.out.println(
                message.getBody(String.class) + (message.propertyExists("JMS_Epona_Replayed") ? ", replayed" : ""));
    }

    private ReplaySample() {}
}
