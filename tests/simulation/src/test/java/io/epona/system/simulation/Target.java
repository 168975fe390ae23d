package io.epona.system.simulation;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.List;

/** The queues and topics, with the sources that their messages enter. */
enum Target {
    SINK(null, Source.SINK),
    SOLO(null, Source.SOLO),
    COMPETED(null, Source.COMPETED),
    REFUSING(null, Source.REFUSING),
    BLOCKING(null, Source.BLOCKING),
    DENIED(null, Source.DENIED),
    REVOCABLE(null, Source.REVOCABLE),
    JOBS(null, Source.JOBS),
    NEWS("news", Source.NEWS_READER, Source.NEWS_ARCHIVE),
    SCANS("shop.scans", Source.SHOP),
    CLICKS("shop.clicks", Source.SHOP);

    private final String topic;
    private final List<Source> sources;

    /** @param topic null for a queue */
    Target(String topic, Source... sources) {
        this.topic = topic;
        this.sources = List.of(sources);
    }

    List<Source> sources() {
        return sources;
    }

    /** Whether a healthy broker may reject a message for it. */
    boolean mayReject() {
        return this == REFUSING || this == DENIED;
    }

    /** For STOMP and AMQP. */
    String address() {
        return topic == null ? sources.getFirst().address() : "/topic/" + topic;
    }

    Destination in(Session session) throws JMSException {
        return topic == null ? session.createQueue(sources.getFirst().label()) : session.createTopic(topic);
    }
}
