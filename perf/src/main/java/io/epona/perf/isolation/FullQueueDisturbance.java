package io.epona.perf.isolation;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The bystander's own session fills a queue with {@code atLimit=refuse}, and then keeps sending to it. */
final class FullQueueDisturbance implements Disturbance {
    static final Map<String, String> BROKER_SETTINGS =
            Map.of("destinations.perf_full.#.maxBytes", "10000000", "destinations.perf_full.#.atLimit", "refuse");

    private static final String REFUSED = "EPONA-2004";

    /** Each message exceeds the producer's window, and the second exceeds the limit. */
    private static final int FILL_SIZE = 5_500_000;

    private static final int FILL_COUNT = 3;
    private static final int BYSTANDER_SENDS_PER_SEND = 10;

    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private String queue;
    private MessageProducer producer;
    private long bystanderSends;

    @Override
    public Bystander prepare(IsolationClients clients) throws JMSException, ProviderException {
        queue = "perf_full." + clients.name("queue");
        return clients.bystanderOnQueue(clients.connect(), Bystander.RATE_PER_S);
    }

    @Override
    public void beforeSchedule(Session bystander) throws JMSException {
        producer = bystander.createProducer(bystander.createQueue(queue));
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        for (int i = 0; i < FILL_COUNT; i++) {
            send(bystander, FILL_SIZE);
        }
    }

    @Override
    public void afterSend(Session bystander) {
        if (++bystanderSends % BYSTANDER_SENDS_PER_SEND == 0) {
            send(bystander, Bystander.BODY_SIZE);
        }
    }

    private void send(Session session, int size) {
        try {
            producer.send(IsolationClients.message(session, size));
        } catch (JMSException e) {
            (REFUSED.equals(e.getErrorCode()) ? refused : failed).incrementAndGet();
        }
    }

    @Override
    public Map<String, Long> figures() {
        return Map.of("sends refused", refused.get(), "sends that failed otherwise", failed.get());
    }
}
