package io.epona.jms.facade;

import io.epona.jms.shard.XaCoordinator;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import javax.transaction.xa.XAResource;

/**
 * The simplified API on an XA session: work between a start and an end of its {@link XAResource} belongs to that
 * transaction.
 */
public non-sealed class EponaXAContext extends EponaContext implements XAJMSContext {
    private XAResource resource;

    /** The context owns the connection. */
    protected EponaXAContext(EponaConnection connection) {
        super(new SharedJmsContextConnection(connection), SESSION_TRANSACTED);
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

    /** Whether the connection has failed permanently or is closed. */
    public boolean hasFailed() {
        try {
            return session().state().xa().hasFailed();
        } catch (JMSException e) {
            // The context is closed, or could not even open its session.
            return true;
        }
    }

    /** See {@link XaCoordinator#forgetEndedBranch}. */
    public void forgetEndedBranch() {
        UncheckedJmsCalls.run(() -> session().state().xa().forgetEndedBranch());
    }

    @Override
    public JMSContext getContext() {
        return this;
    }
}
