package io.epona.bridge.flow;

import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Completes the branches that a flow's earlier connections have left prepared, by the rule of {@link TwoPhaseCommit}.
 *
 * <p>That includes the branches under the flow's {@linkplain FlowIdentity#byAddress name by address}, which another
 * machine's flow may share. Such a branch at the target is completed only if this flow's source knows the same batch.
 * Otherwise: 1. Another machine's bridge dies with both branches prepared. 2. This one commits the target's. 3. The
 * other finds only the source's, rolls it back, and moves the batch again.
 */
final class BranchRecovery {
    private static final AsyncLogger LOG = AsyncLogger.of(BranchRecovery.class);

    private final FlowSettings settings;
    private final FlowIdentity flow;
    private final ProviderSession source;
    private final ProviderSession target;

    /** The sessions have the flow's client ids, so no earlier connection can still prepare a branch. */
    BranchRecovery(FlowSettings settings, FlowIdentity flow, ProviderSession source, ProviderSession target) {
        this.settings = settings;
        this.flow = flow;
        this.source = source;
        this.target = target;
    }

    void run() throws JMSException, XAException {
        boolean isFenced =
                BatchBranch.prepared(source, true).stream().noneMatch(branch -> branch.isOf(flow.byAddress()));
        ProviderSession sourceFence = isFenced ? null : fence(settings.source(), flow.atSource(), flow.byAddress());
        try (sourceFence) {
            ProviderSession targetFence = isFenced
                    ? null
                    : fence(
                            settings.target(),
                            FlowIdentity.targetClientId(flow.atTarget()),
                            FlowIdentity.targetClientId(flow.byAddress()));
            try (targetFence) {
                complete(isFenced ? List.of(flow.atSource()) : List.of(flow.atSource(), flow.byAddress()));
            }
        }
    }

    /** Takes another client id, which fails while a process still uses it. Returns null if it is the one held. */
    private static ProviderSession fence(Provider provider, String heldId, String clientId) throws JMSException {
        return clientId.equals(heldId) ? null : provider.connect(true, clientId);
    }

    /**
     * A batch that is prepared at both brokers is recognized by either name, so it survives a change of one identity.
     *
     * @param sourceNames those whose client ids are held
     */
    private void complete(List<String> sourceNames) throws XAException {
        List<BatchBranch> atTarget = BatchBranch.prepared(target, false);
        List<BatchBranch> atSource = BatchBranch.prepared(source, true).stream()
                .filter(branch -> sourceNames.contains(branch.flow())
                        || atTarget.stream()
                                .anyMatch(other -> other.isOf(flow.atTarget()) && other.hasSameBatch(branch)))
                .toList();
        for (BatchBranch branch : atSource) {
            if (atTarget.stream().anyMatch(branch::hasSameBatch)) {
                source.resource().commit(branch.xid(), false);
            } else {
                source.resource().rollback(branch.xid());
            }
        }
        for (BatchBranch branch : atTarget) {
            if (branch.isOf(flow.atTarget()) || atSource.stream().anyMatch(branch::hasSameBatch)) {
                target.resource().commit(branch.xid(), false);
            } else if (branch.isOf(flow.byAddress())) {
                followSource(branch);
            }
        }
    }

    /** Gives a branch the outcome that the source remembers for its batch. */
    private void followSource(BatchBranch branch) throws XAException {
        for (Xid xid : sourceXidsOf(branch)) {
            int outcome = outcomeOf(xid);
            if (outcome == XAResource.XA_OK || outcome == XAException.XA_HEURCOM) {
                target.resource().commit(branch.xid(), false);
                return;
            } else if (outcome != XAException.XAER_NOTA) {
                target.resource().rollback(branch.xid());
                return;
            }
        }
        LOG.warn(
                "a prepared branch at the target may be another machine's; if it remains after every bridge has run, commit it: xid={}",
                BranchXid.of(
                        branch.xid().getFormatId(),
                        branch.xid().getGlobalTransactionId(),
                        branch.xid().getBranchQualifier()));
    }

    /** None for another provider, whose response to the commit of a completed branch proves nothing. */
    private List<Xid> sourceXidsOf(BatchBranch branch) {
        return settings.source().settings().isEpona()
                ? Stream.of(flow.byAddress(), flow.atSource())
                        .distinct()
                        .map(branch::atSource)
                        .toList()
                : List.of();
    }

    /** Epona responds to a repeated commit with the branch's outcome. */
    private int outcomeOf(Xid xid) throws XAException {
        try {
            source.resource().commit(xid, false);
            return XAResource.XA_OK;
        } catch (XAException e) {
            boolean isRolledBack = e.errorCode >= XAException.XA_RBBASE || e.errorCode == XAException.XA_HEURRB;
            if (!isRolledBack && e.errorCode != XAException.XAER_NOTA && e.errorCode != XAException.XA_HEURCOM) {
                throw e;
            }
            return e.errorCode;
        }
    }
}
