package io.epona.broker.transaction.xa;

import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import javax.transaction.xa.XAException;

/**
 * Responds to requests for branches that are no longer open. Outcomes are remembered, so every request can be retried
 * if its response was lost; one that is forgotten is reported as unknown. Event loop only.
 */
final class CompletedXaBranches {
    private final XaBranchStore store;
    private final JournalEffectWriter effects;

    CompletedXaBranches(XaBranchStore store, JournalEffectWriter effects) {
        this.store = store;
        this.effects = effects;
    }

    XaBranchResult respond(XaVerb verb, BranchXid xid, long parts) {
        return switch (verb) {
            case PREPARE, SHARD_PREPARE -> preparedBefore(xid);
            case COMMIT_ONE_PHASE -> committedBefore(xid, parts > 0);
            case COMMIT, COMMIT_SENDS, SHARD_COMMIT -> committedBefore(xid, false);
            case ROLLBACK, DEAD_LETTER, SHARD_ROLLBACK -> rolledBackBefore(xid);
            case FORGET -> forget(xid);
            case OPERATOR_COMMIT -> decidedBefore(xid, true);
            case OPERATOR_ROLLBACK -> decidedBefore(xid, false);
        };
    }

    private XaBranchResult forget(BranchXid xid) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.UNKNOWN;
        } else if (!outcome.isPinned()) {
            store.forgetOutcome(xid, effects);
        }
        return XaBranchResult.OK;
    }

    private XaBranchResult preparedBefore(BranchXid xid) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.NO_OUTCOME;
        } else if (outcome.isReadOnly()) {
            return XaBranchResult.READ_ONLY;
        } else if (outcome.outcome() == BranchOutcome.COMMITTED) {
            return XaBranchResult.protocol("branch is committed: xid=" + xid);
        }
        return outcome.isHeuristic() ? heuristic(outcome) : rolledBack(xid);
    }

    /** @param hasUnpreparedWork whether the client has parts of the branch */
    private XaBranchResult committedBefore(BranchXid xid, boolean hasUnpreparedWork) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return hasUnpreparedWork ? XaBranchResult.HAZARD : XaBranchResult.NO_OUTCOME;
        } else if (outcome.isHeuristic()) {
            return heuristic(outcome);
        }
        return outcome.outcome() == BranchOutcome.COMMITTED ? XaBranchResult.OK : rolledBack(xid);
    }

    private XaBranchResult rolledBackBefore(BranchXid xid) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.NO_OUTCOME;
        } else if (outcome.outcome() == BranchOutcome.COMMITTED) {
            return new XaBranchResult(XAException.XAER_NOTA, "branch is committed: xid=" + xid);
        }
        return outcome.isHeuristic() ? heuristic(outcome) : XaBranchResult.OK;
    }

    /** Answers an operator's repeated or late request, which succeeds if the branch ended as requested. */
    private XaBranchResult decidedBefore(BranchXid xid, boolean isCommitWanted) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.UNKNOWN;
        } else if (outcome.isCommitted() == isCommitWanted) {
            return XaBranchResult.OK;
        }
        return XaBranchResult.protocol(
                "branch completed with a different outcome: xid=" + xid + " outcome=" + outcome.outcome());
    }

    private static XaBranchResult heuristic(XaOutcomeTable.XaOutcomeEntry outcome) {
        return new XaBranchResult(
                outcome.isCommitted() ? XAException.XA_HEURCOM : XAException.XA_HEURRB,
                "decided by an operator: completedMs=" + outcome.completedMs());
    }

    private static XaBranchResult rolledBack(BranchXid xid) {
        return XaBranchResult.rolledBack(ErrorCode.TRANSACTION_ROLLED_BACK, "transaction was rolled back: xid=" + xid);
    }
}
