package io.epona.perf.driver.jms;

import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XASession;

/** Begins and commits successive local or XA transactions on a session. Confined to the session's thread. */
public interface Transaction {
    /** Starts a transaction for the following sends and receives. */
    void begin() throws JMSException;

    /** Blocks until the transaction is committed. */
    void commit() throws JMSException;

    /** Returns the kind that fits the session. The result must not be used if the session is not transacted. */
    static Transaction of(Session session) {
        return session instanceof XASession xaSession
                ? new XaTransaction(xaSession.getXAResource())
                : new Local(session);
    }

    /** Local transactions, which the session starts implicitly. */
    record Local(Session session) implements Transaction {
        @Override
        public void begin() {
            // The session started this transaction when the previous one ended.
        }

        @Override
        public void commit() throws JMSException {
            session.commit();
        }
    }
}
