package io.epona.perf.isolation;

import io.epona.perf.load.DestinationPreloader;
import io.epona.perf.provider.LinkSpeed;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A durable wildcard subscriber works off one topic's backlog over a limited link. The bystander publishes to another
 * topic that the wildcard matches.
 */
final class CatchUpDisturbance implements Disturbance {
    private static final LinkSpeed LINK = new LinkSpeed(20_000_000, 128 * 1024);
    private static final int SIZE = 64 * 1024;

    /** The backlog outlasts the measured interval by this factor. */
    private static final double RESERVE = 1.25;

    private final AtomicLong received = new AtomicLong();
    private final long backlog;
    private Session subscriber;
    private String prefix;

    CatchUpDisturbance(double durationS) {
        backlog = (long) Math.ceil(RESERVE * durationS * LINK.bytesPerS() / SIZE);
    }

    @Override
    public Bystander prepare(IsolationClients clients) throws JMSException, ProviderException {
        prefix = clients.name("shop");
        subscriber = clients.connect(LINK, "prefetchBytes=300000").createSession();
        subscriber
                .createSharedDurableConsumer(subscriber.createTopic(prefix + ".#"), prefix)
                .close();
        DestinationPreloader.fill(
                clients::connect,
                session -> session.createTopic(prefix + ".backlog"),
                (session, _) -> IsolationClients.message(session, SIZE),
                backlog,
                0);
        Connection connection = clients.connect();
        return new Bystander(connection, session -> session.createTopic(prefix + ".live"), Bystander.RATE_PER_S);
    }

    @Override
    public void run() throws JMSException {
        subscriber
                .createSharedDurableConsumer(subscriber.createTopic(prefix + ".#"), prefix)
                .setMessageListener(_ -> received.incrementAndGet());
    }

    @Override
    public Map<String, Long> figures() {
        return Map.of("backlog", backlog, "received by the subscriber", received.get());
    }
}
