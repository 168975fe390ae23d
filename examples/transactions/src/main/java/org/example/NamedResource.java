package org.example;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.tm.XAResourceWrapper;

/** A named XA resource, so that after a crash Narayana knows whether it has scanned this resource. */
public record NamedResource(String getJndiName, XAResource getResource) implements XAResourceWrapper {
    @Override
    public String getProductName() {
        return getJndiName;
    }

    @Override
    public String getProductVersion() {
        return "";
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return getResource.isSameRM(other instanceof NamedResource named ? named.getResource : other);
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        getResource.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        getResource.end(xid, flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return getResource.prepare(xid);
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        getResource.commit(xid, isOnePhase);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        getResource.rollback(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        getResource.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return getResource.recover(flags);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return getResource.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return getResource.setTransactionTimeout(seconds);
    }
}
