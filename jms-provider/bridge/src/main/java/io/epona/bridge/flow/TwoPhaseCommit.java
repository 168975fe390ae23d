package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * XA without a log. The source is prepared first and committed first, so the brokers' own records hold the decision: a
 * batch commits if it is prepared at the target, and otherwise rolls back.
 *
 * <p>The flow's client id ensures that no earlier connection can still prepare a branch. Confined to the flow's thread.
 */
final class TwoPhaseCommit implements CommitProtocol {
    private final FlowSettings settings;
    private final FlowIdentity flow;
    private String batch;
    private Xid sourceXid;
    private Xid targetXid;
    private int attempt;
    private boolean isSourceOpen;
    private boolean hasSourceWork;
    private boolean hasTargetWork;

    TwoPhaseCommit(FlowSettings settings, FlowIdentity flow) {
        this.settings = settings;
        this.flow = flow;
    }

    @Override
    public void recover(ProviderSession source, ProviderSession target) throws JMSException, XAException {
        new BranchRecovery(settings, flow, source, target).run();
    }

    /** The branches of the current batch on one side. */
    private List<Xid> prepared(ProviderSession connection, boolean isSource) throws XAException {
        return BatchBranch.prepared(connection, isSource).stream()
                .filter(branch -> branch.batch().equals(batch))
                .map(BatchBranch::xid)
                .toList();
    }

    @Override
    public void beginBatch() {
        batch = BatchBranch.newBatch();
        sourceXid = BatchBranch.sourceXid(flow.atSource(), batch);
        attempt = 0;
    }

    @Override
    public void beginSource(ProviderSession source) throws XAException {
        source.resource().start(sourceXid, XAResource.TMNOFLAGS);
        isSourceOpen = true;
    }

    @Override
    public void checkSourceActive(ProviderSession source) throws XAException {
        source.resource().end(sourceXid, XAResource.TMSUSPEND);
        source.resource().start(sourceXid, XAResource.TMRESUME);
    }

    @Override
    public void abortSource(ProviderSession source) throws XAException {
        if (isSourceOpen) {
            isSourceOpen = false;
            source.resource().end(sourceXid, XAResource.TMSUCCESS);
            source.resource().rollback(sourceXid);
        }
    }

    @Override
    public void beginTarget(ProviderSession target) throws XAException {
        if (attempt++ > 0) {
            // An earlier attempt may be prepared although it failed.
            for (Xid xid : prepared(target, false)) {
                target.resource().rollback(xid);
            }
        }
        targetXid = BatchBranch.targetXid(flow.atTarget(), batch, attempt);
        target.resource().start(targetXid, XAResource.TMNOFLAGS);
    }

    @Override
    public void prepareSource(ProviderSession source) throws XAException {
        isSourceOpen = false;
        hasSourceWork = prepare(source, sourceXid);
    }

    @Override
    public void rollbackSource(ProviderSession source) throws XAException {
        if (hasSourceWork) {
            source.resource().rollback(sourceXid);
        }
    }

    @Override
    public void checkSource(ProviderSession source) throws XAException {
        if (hasSourceWork && prepared(source, true).isEmpty()) {
            throw new XAException(XAException.XAER_NOTA);
        }
    }

    @Override
    public void secureTarget(ProviderSession target) throws XAException {
        hasTargetWork = prepare(target, targetXid);
    }

    private static boolean prepare(ProviderSession connection, Xid xid) throws XAException {
        connection.resource().end(xid, XAResource.TMSUCCESS);
        return connection.resource().prepare(xid) == XAResource.XA_OK;
    }

    @Override
    public void commit(ProviderSession source, ProviderSession target) throws XAException {
        if (hasSourceWork) {
            source.resource().commit(sourceXid, false);
        }
        if (hasTargetWork) {
            target.resource().commit(targetXid, false);
        }
    }
}
