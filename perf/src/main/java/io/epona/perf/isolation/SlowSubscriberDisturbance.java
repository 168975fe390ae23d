package io.epona.perf.isolation;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Another session of the bystander's connection publishes non-persistent messages as fast as it may, to a subscriber
 * with a slow listener.
 */
final class SlowSubscriberDisturbance implements Disturbance {
    private static final long PROCESSING_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private Session session;
    private MessageProducer publisher;

    // Guarded by this.
    private long published;
    private long failed;
    private long received;
    private long longestSendNs;
    private long sendStartNs;
    private boolean isSending;

    @Override
    public Bystander prepare(IsolationClients clients) throws JMSException, ProviderException {
        Connection shared = clients.connect();
        session = shared.createSession();
        Topic topic = session.createTopic(clients.name("slow"));
        publisher = session.createProducer(topic);
        publisher.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        clients.connect().createSession().createConsumer(topic).setMessageListener(_ -> {
            LockSupport.parkNanos(PROCESSING_NS);
            onReceived();
        });
        return clients.bystanderOnQueue(shared, Bystander.RATE_PER_S);
    }

    @Override
    public void run() {
        while (!Thread.currentThread().isInterrupted()) {
            onSendStart();
            try {
                publisher.send(IsolationClients.message(session, Bystander.BODY_SIZE));
                onSendEnd(true);
            } catch (JMSException _) {
                onSendEnd(false);
                // A publisher whose sends fail at once must not take a core from the bystander.
                LockSupport.parkNanos(PROCESSING_NS);
            }
        }
    }

    private synchronized void onReceived() {
        received++;
    }

    private synchronized void onSendStart() {
        sendStartNs = System.nanoTime();
        isSending = true;
    }

    private synchronized void onSendEnd(boolean isSent) {
        longestSendNs = longestSendNs();
        isSending = false;
        published += isSent ? 1 : 0;
        failed += isSent ? 0 : 1;
    }

    /** Includes a send that is still blocked. */
    private long longestSendNs() {
        return Math.max(longestSendNs, isSending ? System.nanoTime() - sendStartNs : 0);
    }

    @Override
    public synchronized Map<String, Long> figures() {
        return Map.of(
                "published", published,
                "publisher's failed sends", failed,
                "publisher's longest send, ms", TimeUnit.NANOSECONDS.toMillis(longestSendNs()),
                "received by the subscriber", received);
    }
}
