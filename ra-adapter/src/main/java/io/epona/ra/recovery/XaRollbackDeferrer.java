package io.epona.ra.recovery;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Postpones the rollback of a branch until its last session has ended it. Thread-safe.
 *
 * <p>GlassFish rolls a branch back first, and only then ends the resources that have joined it, such as that of a
 * bean's injected {@code JMSContext}. The client rejects that order, as XA requires. Reporting success early is safe,
 * because such a branch is not prepared, and nobody will commit it.
 */
final class XaRollbackDeferrer {
    private static final AsyncLogger LOG = AsyncLogger.of(XaRollbackDeferrer.class);
    private static final int DEFERRED_LIMIT = 10_000;

    private final Map<BranchXid, XAResource> deferred = new ConcurrentHashMap<>();

    XAResource wrap(XAResource resource) {
        return new MdbXaResource(resource) {
            @Override
            public void rollback(Xid xid) throws XAException {
                try {
                    super.rollback(xid);
                } catch (XAException e) {
                    if (e.errorCode != XAException.XAER_PROTO || deferred.size() >= DEFERRED_LIMIT) {
                        throw e;
                    }
                    deferred.put(BranchXid.of(xid), resource);
                    // Another thread may have ended the branch meanwhile.
                    retry(xid);
                }
            }

            @Override
            public void end(Xid xid, int flags) throws XAException {
                try {
                    super.end(xid, flags);
                } finally {
                    retry(xid);
                }
            }
        };
    }

    private void retry(Xid xid) {
        XAResource resource = deferred.isEmpty() ? null : deferred.get(BranchXid.of(xid));
        if (resource == null) {
            return;
        }
        try {
            resource.rollback(xid);
        } catch (XAException e) {
            if (e.errorCode == XAException.XAER_PROTO) {
                return;
            }
            LOG.debug("postponed rollback failed: xid={} cause={}", xid, e.getMessage());
        }
        deferred.remove(BranchXid.of(xid));
    }
}
