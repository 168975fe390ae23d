package io.epona.bridge.provider;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/** A queue or topic, independent of any provider. */
public record DestinationName(boolean isTopic, String name) {
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    public static DestinationName queue(String name) {
        return new DestinationName(false, name);
    }

    /** @throws IllegalArgumentException if the text is not of the form {@code queue://name} or {@code topic://name} */
    public static DestinationName parse(String text) {
        if (!text.startsWith(QUEUE) && !text.startsWith(TOPIC) || text.length() == QUEUE.length()) {
            throw new IllegalArgumentException("destination must be queue://name or topic://name: destination=" + text);
        }
        return new DestinationName(text.startsWith(TOPIC), text.substring(QUEUE.length()));
    }

    /** The name of any provider's destination. IBM MQ puts a scheme and a queue manager before it. */
    public static DestinationName of(Destination destination) throws JMSException {
        return destination instanceof Queue queue
                ? queue(queue.getQueueName().replaceFirst("^queue://[^/]*/", ""))
                : new DestinationName(true, ((Topic) destination).getTopicName().replaceFirst("^topic://", ""));
    }

    /** The destination of this name for a session's provider, which may ask its broker. */
    public Destination in(Session session) throws JMSException {
        return isTopic ? session.createTopic(name) : session.createQueue(name);
    }

    /** For a topic, a subscriber of the durable subscription. */
    MessageConsumer consumer(Session session, String subscription, String selector) throws JMSException {
        return isTopic
                ? session.createDurableSubscriber((Topic) in(session), subscription, selector, false)
                : session.createConsumer(in(session), selector);
    }

    @Override
    public String toString() {
        return (isTopic ? TOPIC : QUEUE) + name;
    }
}
