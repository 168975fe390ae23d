package io.epona.system.simulation.idiom;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XASession;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** The call sequences of ordinary applications. Each method prepares one, and returns the step that repeats. */
final class Idioms {
    private static final int BACKLOG = 5;

    private Idioms() {}

    static Coroutine.Body send(IdiomWorld world) throws JMSException {
        Session session = world.session(Session.AUTO_ACKNOWLEDGE);
        return () -> sendIn(session, DeliveryMode.PERSISTENT);
    }

    private static void sendIn(Session session, int deliveryMode) throws JMSException {
        try (MessageProducer producer = session.createProducer(session.createQueue("q"))) {
            producer.setDeliveryMode(deliveryMode);
            producer.send(session.createTextMessage("text"));
        }
    }

    static Coroutine.Body sessionPerSend(IdiomWorld world, int deliveryMode) throws JMSException {
        Connection connection = world.connection();
        return () -> {
            try (Session session = connection.createSession()) {
                sendIn(session, deliveryMode);
            }
        };
    }

    static Coroutine.Body contextPerTransaction(IdiomWorld world) {
        JMSContext parent = world.factory().createContext();
        return () -> {
            try (JMSContext context = parent.createContext(JMSContext.SESSION_TRANSACTED)) {
                context.createProducer().send(context.createQueue("q"), "one").send(context.createQueue("q"), "two");
                context.commit();
            }
        };
    }

    static Coroutine.Body connectionPerSend(IdiomWorld world) {
        ConnectionFactory factory = world.factory();
        return () -> {
            try (Connection connection = factory.createConnection();
                    Session session = connection.createSession()) {
                sendIn(session, DeliveryMode.PERSISTENT);
            }
        };
    }

    static Coroutine.Body forwardAndCommit(IdiomWorld world) throws JMSException {
        Session session = world.session(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(world.queue("q", BACKLOG));
        return () -> {
            forward(session, consumer);
            session.commit();
        };
    }

    private static void forward(Session session, MessageConsumer consumer) throws JMSException {
        assertNotNull(consumer.receive());
        sendIn(session, DeliveryMode.PERSISTENT);
    }

    static Coroutine.Body consumerPerMessage(IdiomWorld world) throws JMSException {
        Queue queue = world.queue("q", BACKLOG);
        Connection connection = world.connection();
        return () -> {
            try (Session session = connection.createSession(Session.SESSION_TRANSACTED);
                    MessageConsumer consumer = session.createConsumer(queue)) {
                forward(session, consumer);
                session.commit();
            }
        };
    }

    static Coroutine.Body forwardWithXa(IdiomWorld world) throws JMSException {
        XASession session = world.xaConnection().createXASession();
        MessageConsumer consumer = session.createConsumer(world.queue("q", BACKLOG));
        return inBranch(session, () -> forward(session, consumer));
    }

    static Coroutine.Body consumerPerBranch(IdiomWorld world) throws JMSException {
        XASession session = world.xaConnection().createXASession();
        Queue queue = world.queue("q", BACKLOG);
        return inBranch(session, () -> {
            try (MessageConsumer consumer = session.createConsumer(queue)) {
                forward(session, consumer);
            }
        });
    }

    private static Coroutine.Body inBranch(XASession session, Coroutine.Body work) {
        XAResource resource = session.getXAResource();
        AtomicInteger count = new AtomicInteger();
        return () -> {
            Xid xid = BranchXid.of(count.incrementAndGet(), new byte[] {1}, new byte[] {1});
            resource.start(xid, XAResource.TMNOFLAGS);
            work.run();
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            resource.commit(xid, false);
        };
    }

    static Coroutine.Body replyToTemporaryQueue(IdiomWorld world) throws JMSException {
        Session session = requester(world);
        return () -> {
            TemporaryQueue replies = session.createTemporaryQueue();
            request(session, replies, false);
            replies.delete();
        };
    }

    static Coroutine.Body replyByCorrelationId(IdiomWorld world) throws JMSException {
        Session session = requester(world);
        Queue replies = world.queue("replies", BACKLOG);
        return () -> request(session, replies, true);
    }

    /** Starts a responder, and returns a session for the requests. */
    private static Session requester(IdiomWorld world) throws JMSException {
        Session session = world.session(Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(session.createQueue("requests"))
                .setMessageListener(request -> assertDoesNotThrow(() -> {
                    Message reply = session.createMessage();
                    reply.setJMSCorrelationID(request.getJMSMessageID());
                    session.createProducer(request.getJMSReplyTo()).send(reply);
                }));
        return world.session(Session.AUTO_ACKNOWLEDGE);
    }

    private static void request(Session session, Queue replies, boolean selects) throws JMSException {
        Message request = session.createMessage();
        request.setJMSReplyTo(replies);
        session.createProducer(session.createQueue("requests")).send(request);
        String id = request.getJMSMessageID();
        try (MessageConsumer consumer =
                session.createConsumer(replies, selects ? "JMSCorrelationID = '" + id + "'" : null)) {
            assertEquals(id, consumer.receive().getJMSCorrelationID());
        }
    }
}
