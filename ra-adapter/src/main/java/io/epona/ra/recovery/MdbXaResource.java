package io.epona.ra.recovery;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The XA resource of a message-driven bean's session. The bean's sends should join the XA branch of the delivery: a
 * transaction with one branch needs neither two-phase commit nor an entry in the server's transaction log. Servers wrap
 * the resources of their pools, and only the wrapper can compare resource managers, so {@link #isSameRM} checks both
 * directions.
 */
public class MdbXaResource implements XAResource {
    private final XAResource resource;

    /** @param resource the client's XA resource */
    protected MdbXaResource(XAResource resource) {
        this.resource = resource;
    }

    /** The client's XA resource. */
    public final XAResource getResource() {
        return resource;
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        XAResource own = other instanceof MdbXaResource that ? that.resource : other;
        return resource.isSameRM(own) || own.isSameRM(resource);
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        resource.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        resource.end(xid, flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return resource.prepare(xid);
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        resource.commit(xid, isOnePhase);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        resource.rollback(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        resource.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return resource.recover(flags);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return resource.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return resource.setTransactionTimeout(seconds);
    }
}
