package io.epona.server.shell;

import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;

/** Parses destination arguments of the form {@code queue://name} or {@code topic://name}. */
public final class DestinationUriParser {
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    private DestinationUriParser() {}

    /** Whether the text has the form of a destination. */
    public static boolean isValid(String text) {
        return isTopic(text) && text.length() > TOPIC.length()
                || text.startsWith(QUEUE) && text.length() > QUEUE.length();
    }

    /** Whether the text names a topic. */
    public static boolean isTopic(String text) {
        return text.startsWith(TOPIC);
    }

    /** Returns the name of a queue that is given as {@code name} or as {@code queue://name}. */
    public static String queueName(String text) {
        return text.startsWith(QUEUE) && text.length() > QUEUE.length() ? text.substring(QUEUE.length()) : text;
    }

    /** @throws InvalidDestinationException if the text does not have the form of a destination */
    public static Destination of(Session session, String text) throws JMSException {
        if (!isValid(text)) {
            throw new InvalidDestinationException(
                    "destination must be queue://name or topic://name: destination=" + text);
        }
        return isTopic(text)
                ? session.createTopic(text.substring(TOPIC.length()))
                : session.createQueue(text.substring(QUEUE.length()));
    }
}
