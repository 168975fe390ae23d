package io.epona.ra.recovery;

import io.epona.ra.outbound.ResourceManagerComparison;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The XA resource of a message-driven bean's session, or of its recovery. It recognizes the resources of a pool: the
 * bean's sends should join the XA branch of the delivery, since a transaction with one branch needs neither two-phase
 * commit nor an entry in the server's transaction log.
 */
public class MdbXaResource implements XAResource {
    private final XAResource resource;

    /** @param resource the client's XA resource */
    protected MdbXaResource(XAResource resource) {
        this.resource = resource;
    }

    /** The same resource without the additions of a subclass. */
    public final XAResource getResource() {
        return new MdbXaResource(resource);
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return ResourceManagerComparison.isSame(resource, other);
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
