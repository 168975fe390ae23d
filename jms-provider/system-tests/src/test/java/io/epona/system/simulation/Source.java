package io.epona.system.simulation;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Locale;

/** The queues and durable subscriptions. */
enum Source {
    /** Nobody consumes it before the end, which therefore shows exactly what was stored. */
    SINK(null),
    SOLO(null),
    COMPETED(null),
    REFUSING(null),
    BLOCKING(null),
    DENIED(null),
    REVOCABLE(null),
    NEWS_READER("news"),
    /** Like {@link #SINK}. */
    NEWS_ARCHIVE("news"),
    SHOP("shop.#");

    private final String topic;

    /** @param topic null for a queue */
    Source(String topic) {
        this.topic = topic;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    MessageConsumer subscribe(Session session) throws JMSException {
        return topic == null
                ? session.createConsumer(session.createQueue(label()))
                : session.createSharedDurableConsumer(session.createTopic(topic), label());
    }
}
