package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessagesHandled;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;

/**
 * Moves dead letters back to their original queues, which are recreated if necessary. Dead letters from subscriptions
 * are not moved, because republishing them would also reach the topic's other subscriptions.
 */
public final class DeadLetterRedrive {
    private static final String ORIGIN = "JMS_Epona_OriginalDestination";
    private static final String QUEUE = "queue://";

    private final EponaAdmin admin;
    private final Connection connection;

    /** @param connection a connection with permission to browse the dead-letter queue */
    public DeadLetterRedrive(EponaAdmin admin, Connection connection) {
        this.admin = admin;
        this.connection = connection;
    }

    /** Blocks until it is done. An empty selector means all. */
    public MessagesHandled run(String queue, String selector) throws JMSException {
        BrowsableQueueCheck.require(admin, queue);
        List<String> done = new ArrayList<>();
        long count = 0;
        long leftInFlight = 0;
        String origin = nextOrigin(queue, selector, done);
        while (origin != null) {
            String target = origin.substring(QUEUE.length());
            if (admin.queue(target) == null) {
                admin.createQueue(target);
            }
            MessagesHandled moved = admin.move(
                    queue, target, and(selector, ORIGIN + " = " + quoted(origin)), EponaAdmin.NO_LIMIT, total -> {});
            count += moved.count();
            leftInFlight += moved.leftInFlight();
            done.add(quoted(origin));
            origin = nextOrigin(queue, selector, done);
        }
        return new MessagesHandled(count, leftInFlight);
    }

    /** Returns the original queue of the first message whose origin is not in {@code done}, or null. */
    private String nextOrigin(String queue, String selector, List<String> done) throws JMSException {
        String others = done.isEmpty() ? "" : " AND " + ORIGIN + " NOT IN (" + String.join(", ", done) + ")";
        String wanted = and(selector, ORIGIN + " LIKE '" + QUEUE + "%'" + others);
        try (Session session = connection.createSession();
                QueueBrowser browser = session.createBrowser(session.createQueue(queue), wanted)) {
            Enumeration<?> messages = browser.getEnumeration();
            return messages.hasMoreElements() ? ((Message) messages.nextElement()).getStringProperty(ORIGIN) : null;
        }
    }

    private static String and(String selector, String condition) {
        return selector.isEmpty() ? condition : "(" + selector + ") AND " + condition;
    }

    /** Quotes text as a selector string literal. */
    public static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
