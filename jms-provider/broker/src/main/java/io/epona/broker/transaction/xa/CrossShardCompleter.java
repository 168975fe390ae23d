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

    /** Held keys do not delay the prepare, because the prepares on several shards could wait for each other. */
    XaBranchResult prepare(XaBranch branch, XaCompleteRequest request) {
        XaBranchResult rejection = completer.checkPreconditions(branch, request.parts());
        if (rejection != null) {
            return rejection;
        }
        return completer.recordPrepare(branch, number -> branch.prepare(number, store.nowMs(), request.shards()));
    }

    /** Nothing is decided yet, so the coordinator rolls back if an earlier transaction still holds a key. */
    XaBranchResult decide(XaBranch branch) {
        if (!completer.hasRoom(branch)) {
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

    /** A participant that cannot commit yet stays prepared, and the coordinator repeats its decision. */
    XaBranchResult follow(XaBranch branch) {
        if (!completer.hasRoom(branch)) {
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
