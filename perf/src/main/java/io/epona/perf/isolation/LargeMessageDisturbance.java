package io.epona.perf.isolation;

import io.epona.perf.provider.LinkSpeed;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Another session of the bystander's connection receives a large message over their slow link. */
final class LargeMessageDisturbance implements Disturbance {
    /** With a smaller buffer, messages of the bystander fill the TCP window, and wait for delayed ACKs. */
    private static final LinkSpeed LINK = new LinkSpeed(200_000, 3 * 1024);

    private static final int SIZE = 15_000_000;

    /** Takes about a quarter of the link. */
    private static final int BYSTANDER_RATE_PER_S = 50;

    private final AtomicLong received = new AtomicLong();
    private Session receiver;
    private Queue queue;

    @Override
    public Bystander prepare(IsolationClients clients) throws JMSException, ProviderException {
        Session sender = clients.connect().createSession();
        queue = sender.createQueue(clients.name("large"));
        sender.createProducer(queue).send(IsolationClients.message(sender, SIZE));
        Connection shared = clients.connect(LINK);
        receiver = shared.createSession();
        return clients.bystanderOnQueue(shared, BYSTANDER_RATE_PER_S);
    }

    @Override
    public void run() throws JMSException {
        receiver.createConsumer(queue).setMessageListener(_ -> received.incrementAndGet());
    }

    @Override
    public Map<String, Long> figures() {
        return Map.of("large messages received", received.get());
    }
}
