package io.epona.system.release;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.BranchXid;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.XAJMSContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Fills a broker with one of everything that it stores. To add the fixture of a release, run this class on that
 * release's class path against its broker, as {@code README.md} beside the fixtures describes. It uses only the API of
 * the first build.
 */
final class ReleasedDataWriter {
    static final Xid SMALL_BRANCH = BranchXid.of(1, new byte[] {1}, new byte[] {1});
    static final Xid LARGE_BRANCH = BranchXid.of(1, new byte[] {2}, new byte[] {1});
    static final long DELAY_MS = Duration.ofDays(36_500).toMillis();

    /** This many messages exceed {@code limits.transaction=1000}. */
    static final int LARGE_COUNT = 20;

    /** This many messages of 8 KiB fill more than two segments of 64 KiB, which makes a checkpoint due. */
    static final int FILLER_COUNT = 24;

    private static final int TIMEOUT_MS = 30_000;

    private ReleasedDataWriter() {}

    static List<String> texts(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + " " + i).toList();
    }

    static String filler(int number) {
        return "%08d".formatted(number).repeat(1024);
    }

    /** @param arguments the broker's URI */
    public static void main(String[] arguments) throws JMSException, XAException {
        String uri = arguments[0];
        EponaConnectionFactory factory = new EponaConnectionFactory(uri);
        try (EponaAdmin admin = EponaAdmin.connect(uri);
                JMSContext context = factory.createContext()) {
            context.setClientID("app");
            admin.setQueueProperties("poison", true, Map.of("maxDeliveries", "1"));
            admin.createQueue("deleted");
            send(context, "deleted", List.of("gone"));
            admin.deleteQueue("deleted", true);
            writeQueues(context);
            writeSubscriptions(context);
            writeTransactions(factory);
            writeBranches(uri);
            for (int i = 0; i < FILLER_COUNT; i++) {
                context.createProducer()
                        .setProperty("customer", "c" + i)
                        .send(context.createQueue("indexed"), filler(i));
            }
            // Written after the checkpoint.
            send(context, "history", texts("history", 3));
            try (JMSConsumer consumer = context.createConsumer(context.createQueue("history"))) {
                consumer.receive(TIMEOUT_MS);
                consumer.receive(TIMEOUT_MS);
            }
        }
    }

    private static void send(JMSContext context, String queue, List<String> texts) {
        texts.forEach(text -> context.createProducer().send(context.createQueue(queue), text));
    }

    private static void writeQueues(JMSContext context) {
        send(context, "orders", List.of("plain"));
        context.createProducer()
                .setPriority(9)
                .setJMSCorrelationID("A-17")
                .setJMSType("order")
                .setJMSReplyTo(context.createQueue("replies"))
                .setProperty("amount", 42L)
                .setProperty("city", "Zürich")
                .send(context.createQueue("orders"), Map.of("item", "saddle"));
        context.createProducer().setDeliveryDelay(DELAY_MS).send(context.createQueue("delayed"), "later");
        for (String text : List.of("a1", "b1", "a2", "b2")) {
            context.createProducer()
                    .setProperty("JMSXGroupID", text.substring(0, 1))
                    .send(context.createQueue("grouped"), text);
        }
    }

    private static void writeSubscriptions(JMSContext context) {
        context.createDurableConsumer(context.createTopic("prices.eur"), "high", "price > 10", false)
                .close();
        context.createSharedDurableConsumer(context.createTopic("prices.*"), "all")
                .close();
        JMSProducer producer = context.createProducer();
        producer.setProperty("price", 5).send(context.createTopic("prices.eur"), "5");
        producer.setProperty("price", 50).send(context.createTopic("prices.eur"), "50");
    }

    private static void writeTransactions(EponaConnectionFactory factory) {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            send(context, "large", texts("large", LARGE_COUNT));
            send(context, "poison", List.of("poison"));
            send(context, "returned", List.of("returned"));
            send(context, "locked", List.of("locked"));
            context.commit();
            for (String queue : List.of("poison", "returned")) {
                try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
                    consumer.receive(TIMEOUT_MS);
                }
                context.rollback();
            }
            send(context, "large", texts("rolled back", LARGE_COUNT));
            context.rollback();
        }
    }

    private static void writeBranches(String uri) throws XAException {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            XAResource resource = context.getXAResource();
            resource.start(SMALL_BRANCH, XAResource.TMNOFLAGS);
            context.createConsumer(context.createQueue("locked")).receive(TIMEOUT_MS);
            send(context, "prepared", List.of("small"));
            resource.end(SMALL_BRANCH, XAResource.TMSUCCESS);
            resource.prepare(SMALL_BRANCH);
            resource.start(LARGE_BRANCH, XAResource.TMNOFLAGS);
            send(context, "prepared", texts("prepared", LARGE_COUNT));
            resource.end(LARGE_BRANCH, XAResource.TMSUCCESS);
            resource.prepare(LARGE_BRANCH);
        }
    }
}
