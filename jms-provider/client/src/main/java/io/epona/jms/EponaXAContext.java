package io.epona.jms;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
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
            resource = UncheckedJmsCalls.get(() -> EponaXAResource.of(session().state()));
        }
        return resource;
    }

    @Override
    public boolean hasFailed() {
        try {
            return session().state().protocolSession().branches().hasFailed();
        } catch (JMSException e) {
            // The context is closed, or could not even open its session.
            return true;
        }
    }

    @Override
    public void forgetEndedBranch() {
        UncheckedJmsCalls.run(
                () -> session().state().protocolSession().branches().forgetEndedBranch());
    }

    @Override
    public JMSContext getContext() {
        return this;
    }
}
