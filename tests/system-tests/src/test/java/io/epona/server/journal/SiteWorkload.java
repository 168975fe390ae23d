package io.epona.server.journal;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.BranchXid;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Random operations of every kind that adds or removes messages. Its transactions stay open from one call to the next.
 */
final class SiteWorkload implements AutoCloseable {
    static final String SEEKING_SUBSCRIPTION = "seeker";

    private static final String DELETED_QUEUE = "doomed";
    private static final List<String> QUEUES = List.of("a", "b", "failing", DELETED_QUEUE);

    private final Random random;
    private final EponaAdmin admin;
    private final JMSContext context;
    private final JMSContext large;
    private final XAJMSContext xa;
    private final List<String> subscriptions = new ArrayList<>();
    private final List<BranchXid> prepared = new ArrayList<>();
    private final Set<BranchXid> largeBranches = new HashSet<>();
    private int branchCount;

    SiteWorkload(String uri, Random random) throws JMSException {
        this.random = random;
        admin = EponaAdmin.connect(uri);
        context = new EponaConnectionFactory(uri).createContext(JMSContext.SESSION_TRANSACTED);
        large = context.createContext(JMSContext.SESSION_TRANSACTED);
        xa = new EponaXAConnectionFactory(uri).createXAContext();
        for (String queue : List.of("a", "b", "dead", DELETED_QUEUE)) {
            admin.createQueue(queue);
        }
        admin.setQueueProperties(
                "failing", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead", "expiryQueue", "dead"));
        admin.setTopicProperties("news", true, Map.of("retentionMs", "86400000"));
        subscribe(SEEKING_SUBSCRIPTION);
        subscribe("odd");
    }

    void run(int steps) throws JMSException, XAException {
        for (int i = 0; i < steps; i++) {
            switch (random.nextInt(20)) {
                case 0, 1, 2, 3, 4 -> send(context, 1 + random.nextInt(12), 100);
                case 5, 6, 7, 8 -> receive(context);
                case 9 -> fail();
                case 10 -> admin.purge(pick(QUEUES), "odd = true", 5, _ -> {});
                case 11 -> admin.move("a", "b", "", 3, _ -> {});
                case 12 -> sendLarge();
                case 13 -> large.commit();
                case 14, 15 -> prepare();
                case 16, 17 -> complete();
                default -> administer();
            }
            context.commit();
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void send(JMSContext sender, int count, int length) {
        // A queue cannot be deleted under an open transaction.
        Destination destination = random.nextInt(3) == 0
                ? sender.createTopic("news")
                : sender.createQueue(pick(sender == context ? QUEUES : QUEUES.subList(0, 2)));
        for (int i = 0; i < count; i++) {
            sender.createProducer()
                    .setProperty("odd", random.nextBoolean())
                    .setPriority(random.nextInt(8) == 0 ? 7 : 4)
                    .setDeliveryMode(random.nextInt(10) == 0 ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT)
                    .send(destination, "x".repeat(length));
        }
    }

    void sendLarge() {
        send(large, 10, TwoSites.TRANSACTION_LIMIT / 8);
    }

    private void receive(JMSContext receiver) {
        try (JMSConsumer consumer = receiver != context
                ? receiver.createConsumer(receiver.createQueue("a"))
                : random.nextBoolean()
                        ? receiver.createConsumer(receiver.createQueue(pick(QUEUES)))
                        : open(pick(subscriptions))) {
            int left = 1 + random.nextInt(8);
            while (left > 0 && consumer.receiveNoWait() != null) {
                left--;
            }
        }
    }

    private void fail() {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(pick(QUEUES)))) {
            consumer.receiveNoWait();
        }
        context.rollback();
        context.createProducer().setTimeToLive(1 + random.nextInt(200)).send(context.createQueue("failing"), "expires");
    }

    void prepare() throws XAException {
        BranchXid xid = BranchXid.parse("1:" + HexFormat.of().toHexDigits(++branchCount) + ":01");
        xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
        receive(xa);
        if (random.nextInt(5) == 0) {
            largeBranches.add(xid);
        }
        send(xa, 10, largeBranches.contains(xid) ? TwoSites.TRANSACTION_LIMIT / 8 : 10);
        xa.getXAResource().end(xid, XAResource.TMSUCCESS);
        xa.getXAResource().prepare(xid);
        prepared.add(xid);
    }

    /** With retention, compaction waits for open large transactions. */
    void commitLarge() throws XAException {
        large.commit();
        for (BranchXid xid : List.copyOf(prepared)) {
            if (largeBranches.contains(xid)) {
                xa.getXAResource().commit(xid, false);
                prepared.remove(xid);
            }
        }
    }

    private void complete() throws XAException {
        if (!prepared.isEmpty() && random.nextInt(4) == 0) {
            xa.getXAResource().rollback(prepared.removeFirst());
        } else if (!prepared.isEmpty()) {
            xa.getXAResource().commit(prepared.removeFirst(), false);
        }
    }

    private void administer() throws JMSException {
        switch (random.nextInt(3)) {
            case 0 -> admin.seek("", SEEKING_SUBSCRIPTION, "start");
            case 1 -> subscribe("s" + subscriptions.size());
            default -> {
                admin.deleteQueue(DELETED_QUEUE, true);
                admin.createQueue(DELETED_QUEUE);
            }
        }
    }

    private void subscribe(String name) {
        open(name).close();
        subscriptions.add(name);
    }

    private JMSConsumer open(String name) {
        return context.createSharedDurableConsumer(
                context.createTopic("news"), name, name.equals("odd") ? "odd = true" : null);
    }

    @Override
    public void close() {
        xa.close();
        large.close();
        context.close();
        admin.close();
    }
}
