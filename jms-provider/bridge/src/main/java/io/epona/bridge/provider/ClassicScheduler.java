package io.epona.bridge.provider;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.util.OptionalLong;

/** The scheduler of ActiveMQ Classic, which keeps delayed messages outside their queues. */
final class ClassicScheduler {
    private static final String MANAGEMENT_TOPIC = "ActiveMQ.Scheduler.Management";
    private static final long POLL_MS = 20;

    private ClassicScheduler() {}

    /** The number of messages that are scheduled for a queue; empty if the user may not ask. Blocks. */
    static OptionalLong count(ForeignClient client, String queue) throws JMSException {
        try (Connection connection = client.connection(false)) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Queue replies = session.createTemporaryQueue();
            MessageConsumer consumer = session.createConsumer(replies);
            Message request = session.createMessage();
            request.setStringProperty("AMQ_SCHEDULER_ACTION", "BROWSE");
            request.setJMSReplyTo(replies);
            // The broker enqueues a copy of each scheduled message before it confirms a persistent request.
            session.createProducer(session.createTopic(MANAGEMENT_TOPIC))
                    .send(request, DeliveryMode.PERSISTENT, Message.DEFAULT_PRIORITY, 0);
            long count = 0;
            while (!isEmpty(session, replies)) {
                for (Message job = consumer.receive(POLL_MS); job != null; job = consumer.receive(POLL_MS)) {
                    Object destination = JavaxAdapter.toJakarta(Reflection.call(job, "getOriginalDestination"));
                    count += destination instanceof Queue each
                                    && each.getQueueName().equals(queue)
                            ? 1
                            : 0;
                }
            }
            return OptionalLong.of(count);
        } catch (JMSSecurityException _) {
            return OptionalLong.empty();
        }
    }

    private static boolean isEmpty(Session session, Queue queue) throws JMSException {
        try (QueueBrowser browser = session.createBrowser(queue)) {
            return !browser.getEnumeration().hasMoreElements();
        }
    }
}
