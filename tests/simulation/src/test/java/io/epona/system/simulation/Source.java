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
    SHOP("shop.#"),
    /** Only the clients of gateways consume it. */
    JOBS(null),
    /** The dead-letter queue of {@link #JOBS}, which nobody consumes before the end. */
    DEAD_JOBS(null);

    private final String topic;

    /** @param topic null for a queue */
    Source(String topic) {
        this.topic = topic;
    }

    String label() {
        return this == DEAD_JOBS ? "DLQ." + JOBS.label() : name().toLowerCase(Locale.ROOT);
    }

    /**
     * The label under which the history has its messages. A job is consumed once, from its queue or as a dead letter.
     */
    String origin() {
        return this == DEAD_JOBS ? JOBS.label() : label();
    }

    /** For STOMP and AMQP. */
    String address() {
        return topic == null ? "/queue/" + label() : "/topic/" + topic;
    }

    /** Returns null for a queue. */
    String durableName() {
        return topic == null ? null : label();
    }

    MessageConsumer subscribe(Session session) throws JMSException {
        return topic == null
                ? session.createConsumer(session.createQueue(label()))
                : session.createSharedDurableConsumer(session.createTopic(topic), label());
    }
}
