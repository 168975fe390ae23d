package io.epona.perf.idiom;

import static io.epona.perf.idiom.IdiomClients.require;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.util.Enumeration;

/** Idioms that look at queued messages without simply draining them. */
final class BacklogIdioms {
    /** Few enough that no provider dead-letters the messages. */
    private static final int ROLLBACKS = 3;

    private static final int SELECTED = 7;
    private static final int BROWSE_RETRIES = 10;

    private BacklogIdioms() {}

    /** Counts the messages that the broker has to look at. The selector matches one, and defeats an index. */
    static IdiomLoad browse(IdiomClients clients, int depth, boolean hasSelector) throws JMSException {
        Queue queue = clients.newQueue(depth).queue();
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        String selector = hasSelector ? "JMSCorrelationID LIKE '%-" + SELECTED + "'" : null;
        int expected = hasSelector ? 1 : depth;
        return IdiomLoad.repeating(depth, () -> {
            try (QueueBrowser browser = session.createBrowser(queue, selector)) {
                int count = 0;
                for (Enumeration<?> messages = browser.getEnumeration(); hasMore(messages, count < expected); count++) {
                    requirePosition((Message) messages.nextElement(), hasSelector ? SELECTED : count);
                }
                require(count == expected, "wrong number of messages browsed: count=", count);
            }
        });
    }

    /** Artemis's browser reports the end when it has merely run out of credit, and continues if it is asked again. */
    private static boolean hasMore(Enumeration<?> messages, boolean isExpected) {
        for (int retries = isExpected ? BROWSE_RETRIES : 0; retries >= 0; retries--) {
            if (messages.hasMoreElements()) {
                return true;
            }
        }
        return false;
    }

    /** Takes the newest messages, each with a consumer of its own. */
    static IdiomLoad pick(IdiomClients clients) throws JMSException {
        int depth = clients.sizes().deepBacklog();
        CountedQueue queue = clients.newQueue(depth);
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        return IdiomLoad.refilling(queue, depth, limitNs -> {
            long startNs = System.nanoTime();
            int count = 0;
            do {
                int position = depth - ++count;
                String selector = "JMSCorrelationID = '" + CountedQueue.correlationId(position) + "'";
                try (MessageConsumer consumer = session.createConsumer(queue.queue(), selector)) {
                    requirePosition(IdiomClients.receive(consumer), position);
                }
            } while (count < depth / 10 && System.nanoTime() - startNs < limitNs);
            queue.count(-count);
            return IdiomLoad.Sample.since(startNs, count);
        });
    }

    /** Receives the whole queue several times, and commits only the last time. Counts deliveries. */
    static IdiomLoad rollBack(IdiomClients clients) throws JMSException {
        int depth = clients.sizes().backlog() / 10;
        CountedQueue queue = clients.newQueue(0);
        Session session = clients.session(Session.SESSION_TRANSACTED);
        return IdiomLoad.refilling(queue, depth, _ -> {
            long startNs = System.nanoTime();
            try (MessageConsumer consumer = session.createConsumer(queue.queue())) {
                for (int attempt = 0; attempt <= ROLLBACKS; attempt++) {
                    for (int i = 0; i < depth; i++) {
                        boolean isRedelivered = IdiomClients.receive(consumer).getJMSRedelivered();
                        require(isRedelivered == attempt > 0, "wrong redelivered flag: rollbacks=", attempt);
                    }
                    if (attempt < ROLLBACKS) {
                        session.rollback();
                    }
                }
                session.commit();
                queue.count(-depth);
                return IdiomLoad.Sample.since(startNs, (ROLLBACKS + 1L) * depth);
            }
        });
    }

    static IdiomLoad emptyPoll(IdiomClients clients) throws JMSException {
        Queue queue = clients.newQueue(0).queue();
        MessageConsumer consumer = clients.session(Session.AUTO_ACKNOWLEDGE).createConsumer(queue);
        return IdiomLoad.repeating(
                () -> require(consumer.receiveNoWait() == null, "an empty queue has a message: queue=", queue));
    }

    private static void requirePosition(Message message, int position) throws JMSException {
        String id = message.getJMSCorrelationID();
        require(CountedQueue.correlationId(position).equals(id), "wrong message: correlationId=", id);
    }
}
