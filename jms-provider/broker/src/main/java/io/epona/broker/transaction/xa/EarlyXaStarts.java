package io.epona.broker.transaction.xa;

import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.transaction.xa.XaBranch.XaBranchPart;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.XidFormat;
import io.epona.protocol.wire.BranchVerb;
import java.nio.ByteBuffer;
import java.util.List;
import javax.transaction.xa.XAException;

/**
 * Tells a branch that was started early from others with the same Xid, and remembers the rejected ones. The client has
 * not awaited the start, so it does not know whether the Xid was in use. Its requests therefore name the branch's first
 * part, which is unique. Event loop only.
 */
final class EarlyXaStarts {
    private static final AsyncLogger LOGGER = AsyncLogger.of(EarlyXaStarts.class);

    private final XaBranchStore store;
    private final XaReplayWindows windows;
    private final JournalEffectWriter effects;

    EarlyXaStarts(XaBranchStore store, XaReplayWindows windows, JournalEffectWriter effects) {
        this.store = store;
        this.windows = windows;
        this.effects = effects;
    }

    /** Whether the branch with this first part was prepared, completed or rejected. */
    boolean isOver(BranchXid xid, XaBranchPart firstPart) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        return windows.isSpent(firstPart) || outcome != null && outcome.isVolatileOf(firstPart);
    }

    /**
     * Journals that a branch is rolled back because this part of it was not admitted. The part's deliveries will be
     * requeued, so a replay must not succeed later. Nor may a part that is still on its way create the branch.
     */
    void reject(BranchXid xid, XaBranchPart firstPart, XaBranchPart part, String reason) {
        LOGGER.warn("start of a transaction rejected: xid={} reason={}", xid, reason);
        try (RecordGroup group = effects.openGroup()) {
            windows.spend(List.of(firstPart, part));
            store.recordOutcome(rejectionId(firstPart), BranchOutcome.ROLLED_BACK, effects);
            group.end();
        }
    }

    /** A rejection is stored under an id of its own, since the Xid may be another branch's. */
    private static BranchXid rejectionId(XaBranchPart firstPart) {
        ByteBuffer globalId = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(firstPart.producerId())
                .putInt(firstPart.number());
        return BranchXid.of(XidFormat.REJECTED_START.id(), globalId.array(), new byte[0]);
    }

    /**
     * @param known the branch with the request's Xid, or null
     * @return null if that branch, or else the Xid's outcome, is the one that the request means; otherwise the response
     */
    XaBranchResult checkPresent(XaCompleteRequest request, XaBranch known) {
        if (known != null && known.beganWith(request.firstPart())) {
            return null;
        } else if (store.outcomes().find(rejectionId(request.firstPart())) != null) {
            String text = " start was rejected, because the Xid was in use or the heap budget exhausted: xid=";
            return request.verb() == BranchVerb.ROLLBACK
                    ? XaBranchResult.OK
                    : new XaBranchResult(
                            XAException.XA_RBPROTO, ErrorCode.TRANSACTION_ROLLED_BACK.label() + text + request.xid());
        } else if (known == null && isOver(request.xid(), request.firstPart())) {
            return null;
        }
        return request.verb() == BranchVerb.COMMIT_ONE_PHASE ? XaBranchResult.HAZARD : XaBranchResult.NO_OUTCOME;
    }
}
