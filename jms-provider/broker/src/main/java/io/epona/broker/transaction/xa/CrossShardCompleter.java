package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.ErrorCode;
import javax.transaction.xa.XAException;

/** The actions in which a coordinator's or participant's branch differs from plain XA. Event loop only. */
final class CrossShardCompleter {
    private final XaBranchCompleter completer;
    private final XaBranchStore store;
    private final JournalEffectWriter effects;
    private final CrossShardKeyHolds holds;

    CrossShardCompleter(
            XaBranchCompleter completer, XaBranchStore store, JournalEffectWriter effects, CrossShardKeyHolds holds) {
        this.completer = completer;
        this.store = store;
        this.effects = effects;
        this.holds = holds;
    }

    /**
     * Prepares a cross-shard branch. It does not wait for held keys, because the prepares on several shards could then
     * wait for each other.
     */
    XaBranchResult prepare(XaBranch branch, XaCompleteRequest request) {
        XaBranchResult rejection = completer.checkPreconditions(branch, request.parts());
        if (rejection != null) {
            return rejection;
        }
        return completer.recordPrepare(branch, number -> branch.prepare(number, store.nowMs(), request.shards()));
    }

    /**
     * Commits the coordinator's branch, which decides the transaction. If an earlier transaction still holds one of its
     * keys, it rolls back instead.
     */
    XaBranchResult decide(XaBranch branch) {
        if (!completer.admitCommit(branch)) {
            return completer.retryOnFullDisk();
        }
        DestinationSendGate held = holds.gateFor(branch);
        if (held != null) {
            branch.work().markUncounted();
            completer.rollBack(branch);
            return XaBranchResult.rolledBack(ErrorCode.TRANSACTION_ROLLED_BACK, held.describe());
        }
        completer.apply(
                branch, () -> store.recordOutcome(branch.xid(), BranchOutcome.COMMITTED, branch.shards(), effects));
        return XaBranchResult.OK;
    }

    /**
     * Commits a participant's branch after the coordinator's decision. If it cannot commit yet, it stays prepared, and
     * the coordinator repeats the decision.
     */
    XaBranchResult follow(XaBranch branch) {
        if (!completer.admitCommit(branch)) {
            return completer.retryOnFullDisk();
        }
        DestinationSendGate held = holds.gateFor(branch);
        if (held != null) {
            return new XaBranchResult(XAException.XAER_RMFAIL, held.describe());
        }
        completer.apply(branch, BranchOutcome.COMMITTED);
        return XaBranchResult.OK;
    }

    static XaBranchResult defer(XaBranch branch) {
        return new XaBranchResult(
                XAException.XAER_RMFAIL, "cross-shard transaction is being resolved: xid=" + branch.xid());
    }
}
