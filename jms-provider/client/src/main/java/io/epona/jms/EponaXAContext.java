package io.epona.jms;

import jakarta.jms.BytesMessage;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.io.Serializable;
import javax.transaction.xa.XAResource;

/**
 * The simplified API on an XA session: work between a start and an end of its {@link XAResource} belongs to that
 * transaction.
 */
final class EponaXAContext extends EponaContext implements PoolableXAContext {
    private XAResource resource;

    EponaXAContext(SharedJmsContextConnection shared) {
        super(shared, SESSION_TRANSACTED);
    }

    @Override
    EponaSession openSession(EponaConnection owner) throws JMSException {
        return owner.openXaSession(MessagingDomain.ANY);
    }

    /** @return the same instance on each call; the first call needs an open context */
    @Override
    public synchronized XAResource getXAResource() {
        if (resource == null) {
            resource = UncheckedJmsCalls.get(
                    () -> EponaXAResource.of(session().core()));
        }
        return resource;
    }

    @Override
    public boolean hasFailed() {
        try {
            return session().core().protocolSession().branches().hasFailed();
        } catch (JMSException e) {
            // The context is closed, or could not even open its session.
            return true;
        }
    }

    @Override
    public void forgetEndedBranch() {
        UncheckedJmsCalls.run(
                () -> session().core().protocolSession().branches().forgetEndedBranch());
    }

    @Override
    public JMSContext getContext() {
        return this;
    }

}
