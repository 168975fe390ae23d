package io.epona.perf.isolation;

import io.epona.perf.provider.LinkSpeed;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** One message of the largest size is published to subscribers that each have a slow link. */
final class LargeFanOutDisturbance implements Disturbance {
    private static final LinkSpeed LINK = new LinkSpeed(1_000_000, 128 * 1024);
    private static final int SUBSCRIBERS = 12;

    /** The limit of 16 MiB includes the headers. */
    private static final int SIZE = 16 * 1024 * 1024 - 1024;

    private final AtomicLong received = new AtomicLong();
    private MessageProducer publisher;
    private Message large;

    @Override
    public Bystander prepare(IsolationClients clients) throws JMSException, ProviderException {
        Session session = clients.connect().createSession();
        Topic topic = session.createTopic(clients.name("large"));
        publisher = session.createProducer(topic);
        large = IsolationClients.message(session, SIZE);
        for (int i = 0; i < SUBSCRIBERS; i++) {
            clients.connect(LINK)
                    .createSession()
                    .createConsumer(topic)
                    .setMessageListener(_ -> received.incrementAndGet());
        }
        return clients.bystanderOnQueue(clients.connect(), Bystander.RATE_PER_S);
    }

    @Override
    public void run() throws JMSException {
        publisher.send(large);
    }

    @Override
    public Map<String, Long> figures() {
        return Map.of("large messages received", received.get());
    }
}
