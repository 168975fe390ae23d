package org.example;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;

/** Sends messages atomically, and determines the outcome if the response to the commit is lost. */
public final class OutcomeSample {
    /** @return whether they were sent */
    public static boolean sendAll(ConnectionFactory factory, String id, List<String> texts) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer orders = session.createProducer(session.createQueue("orders"));
            for (String text : texts) {
                orders.send(session.createTextMessage(text));
            }
            // A marker in the same transaction: if it was committed, so were the others.
            MessageProducer commits = session.createProducer(session.createQueue("commits"));
            commits.setTimeToLive(3_600_000);
            Message mark = session.createMessage();
            mark.setJMSCorrelationID(id);
            commits.send(mark);
            session.commit();
            return true;
        } catch (TransactionRolledBackException e) {
            return false;
        } catch (JMSException e) {
            if (!"EPONA-4003".equals(e.getErrorCode())) {
                throw e;
            }
        }
        return isCommitted(factory, id);
    }

    /** If this throws, the broker is still unreachable: call it again later. */
    public static boolean isCommitted(ConnectionFactory factory, String id) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession();
                MessageConsumer commits =
                        session.createConsumer(session.createQueue("commits"), "JMSCorrelationID = '" + id + "'")) {
            connection.start();
            // The broker may be about to commit.
            return commits.receive(5_000) != null;
        }
    }
}
