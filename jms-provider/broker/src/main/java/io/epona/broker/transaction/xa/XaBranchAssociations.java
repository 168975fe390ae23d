package io.epona.broker.transaction.xa;

import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.XaBranchRecordEncoder;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.XidFormat;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.reason.RejectionKind;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import java.util.List;
import java.util.function.Function;
import javax.transaction.xa.XAException;

/**
 * Handles XA start and end, which associate sessions with branches. Everything that a session sends and consumes
 * between the two belongs to the branch, and is transferred to it at the end. The branch is then independent of the
 * session, except that it is rolled back if the session is lost before the prepare.
 */
public final class XaBranchAssociations {
    private static final AsyncLogger LOGGER = AsyncLogger.of(XaBranchAssociations.class);

    private final CoreSettings settings;
    private final JournalEffectWriter effects;
    private final HeapBudget heap;
    private final XaBranchStore store;
    private final XaReplayWindows windows;
    private final EarlyXaStarts earlyStarts;
    private final BrokerEventLoop loop;
    private final RedeliveryHandler redelivery;
    private final BackupGuard backupGuard;

    public XaBranchAssociations(
            CoreSettings settings,
            JournalEffectWriter effects,
            HeapBudget heap,
            XaBranchStore store,
            XaReplayWindows windows,
            BrokerEventLoop loop,
            RedeliveryHandler redelivery,
            BackupGuard backupGuard) {
        this.backupGuard = backupGuard;
        this.settings = settings;
        this.effects = effects;
        this.heap = heap;
        this.store = store;
        this.windows = windows;
        this.earlyStarts = new EarlyXaStarts(store, windows, effects);
        this.loop = loop;
        this.redelivery = redelivery;
    }

    /**
     * An XA start request.
     *
     * @param firstPart identifies a branch that was started early; otherwise null
     * @param backupGeneration the {@linkplain BackupGuard#generation generation} in which a replayed part was started;
     *     0 if unknown
     */
    public record XaStartRequest(
            BranchXid xid,
            int part,
            BranchStart kind,
            long timeoutMs,
            XaBranch.XaBranchPart firstPart,
            long backupGeneration) {}

    /**
     * An XA end request.
     *
     * @param isRollbackOnly whether the client knows that a message it consumed was redelivered to another consumer
     * @param isUncounted whether backpressure or an outage keeps the branch from committing, so that a rollback is no
     *     failed delivery
     * @param ranges the consumed deliveries
     */
    public record XaEndRequest(
            BranchXid xid,
            int part,
            BranchEnd kind,
            boolean isRollbackOnly,
            boolean isUncounted,
            long sendCount,
            Iterable<DeliveryIdRange> ranges) {}

    public XaBranchStore store() {
        return store;
    }

    XaReplayWindows windows() {
        return windows;
    }

    EarlyXaStarts earlyStarts() {
        return earlyStarts;
    }

    public BackupGuard backupGuard() {
        return backupGuard;
    }

    /** @param checkJoin returns the response if the session may not join an active branch, and otherwise null */
    public XaBranchResult start(
            XaParticipantSession session, XaStartRequest start, Function<XaBranch, XaBranchResult> checkJoin) {
        if (start.kind() != BranchStart.REPLAY) {
            session.onBranchStarted();
        }
        XaAssociation former = session.association();
        if (former != null) {
            leave(session);
            if (former.branch() != null && former.branch().isActive()) {
                rollBack(former.branch(), XAException.XA_RBPROTO, "session started another branch");
            }
        }
        XaBranch branch = store.find(start.xid());
        XaBranchResult refusal = isJoin(start, branch) ? checkJoin.apply(branch) : null;
        if (refusal != null) {
            if (start.kind() == BranchStart.REPLAY) {
                // The client goes on without the response. Its branch then lacks this part, and cannot commit.
                discard(session, start);
            }
            return refusal;
        } else if (start.firstPart() != null) {
            return startEarly(session, start, branch);
        }
        return switch (start.kind()) {
            case BEGIN -> begin(session, start, branch);
            case JOIN, RESUME -> join(session, start, branch);
            case REPLAY -> replay(session, start, branch);
            default ->
                throw new ProtocolViolationException(
                        ErrorCode.MALFORMED_FRAME, "unknown XA start kind: kind=" + start.kind());
        };
    }

    private static boolean isJoin(XaStartRequest start, XaBranch known) {
        return known != null
                && known.isActive()
                && (start.firstPart() == null ? start.kind() != BranchStart.BEGIN : known.beganWith(start.firstPart()));
    }

    /**
     * Whichever part of a branch that was started early arrives first creates it, so its parts may come in any order,
     * and repeatedly. The client has usually not waited, so the work of a part that is not admitted is discarded.
     */
    private XaBranchResult startEarly(XaParticipantSession session, XaStartRequest start, XaBranch known) {
        XaBranch.XaBranchPart part = part(session, start.part());
        discard(session, start);
        if (known != null && known.beganWith(start.firstPart())) {
            return start.kind() == BranchStart.REPLAY ? replay(session, start, known) : join(session, start, known);
        } else if (windows.isSpent(part) || earlyStarts.isOver(start.xid(), start.firstPart())) {
            return XaBranchResult.UNKNOWN;
        }
        XaBranchResult result = begin(session, start, known);
        // Only the rejection of a start that was not awaited rolls the branch back. A client that awaits the response
        // learns of it, and may still commit without this part.
        if (result != XaBranchResult.OK && start.kind() == BranchStart.REPLAY) {
            earlyStarts.reject(start.xid(), start.firstPart(), part, result.text());
        }
        return result;
    }

    /** Makes the next end discard the session's sends, and requeue its deliveries. */
    private static void discard(XaParticipantSession session, XaStartRequest start) {
        session.associate(new XaAssociation(start.xid(), null, part(session, start.part()), true));
    }

    private XaBranchResult begin(XaParticipantSession session, XaStartRequest start, XaBranch known) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(start.xid());
        if (known != null || outcome != null && (outcome.isHeuristic() || outcome.isPinned())) {
            return new XaBranchResult(XAException.XAER_DUPID, "branch exists: xid=" + start.xid());
        }
        if (outcome != null) {
            // The id is being reused. After a restart, the old outcome would pass for that of the new branch.
            store.forgetOutcome(start.xid(), effects);
        }
        try {
            heap.charge(HeapBudget.Use.CLIENT, ObjectSizeEstimates.BRANCH);
        } catch (RequestRejectedException e) {
            // A client may continue without awaiting this response. Its work is discarded, and the branch stays
            // unknown.
            discard(session, start);
            return new XaBranchResult(XAException.XAER_RMERR, e.code().label() + " " + e.getMessage());
        }
        enter(session, start, create(session, start));
        return XaBranchResult.OK;
    }

    private XaBranchResult join(XaParticipantSession session, XaStartRequest start, XaBranch known) {
        if (known == null) {
            return XaBranchResult.UNKNOWN;
        } else if (known.isPrepared()) {
            return XaBranchResult.protocol("branch is prepared: xid=" + start.xid());
        } else if (known.isRolledBack()) {
            return XaBranchResult.rolledBack(known);
        }
        enter(session, start, known);
        return XaBranchResult.OK;
    }

    /**
     * A resuming client replays the work from before it was disconnected, whether or not the broker has it. The replay
     * restores only what a restart has lost, never a branch that has completed, even if its outcome is forgotten.
     */
    private XaBranchResult replay(XaParticipantSession session, XaStartRequest start, XaBranch known) {
        if (known == null
                && (store.outcomes().find(start.xid()) != null || windows.isSpent(part(session, start.part())))) {
            discard(session, start);
            return XaBranchResult.OK;
        }
        XaBranch branch = known == null ? create(session, start) : known;
        enter(session, start, branch);
        if (known == null && backupGuard.excludes(session, start.xid(), start.backupGeneration())) {
            rollBack(branch, XAException.XA_RBCOMMFAIL, "a restart had lost the branch when the shards were backed up");
        }
        return XaBranchResult.OK;
    }

    private static XaBranch.XaBranchPart part(XaParticipantSession session, int number) {
        return new XaBranch.XaBranchPart(session.producerId(), number);
    }

    private XaBranch create(XaParticipantSession session, XaStartRequest start) {
        long timeoutMs = start.timeoutMs() == 0 ? settings.xa().timeoutMs() : start.timeoutMs();
        SendingConnectionIdentity sender = session.sender();
        XaBranchRecordEncoder.BranchOrigin origin =
                new XaBranchRecordEncoder.BranchOrigin(sender.id(), sender.clientId(), store.nowMs());
        XaBranch branch = new XaBranch(start.xid(), origin, timeoutMs, store.newWork());
        branch.setFirstPart(start.firstPart());
        branch.startTimer(loop.schedule(timeoutMs, () -> onTimeout(branch)));
        store.add(branch);
        return branch;
    }

    private void enter(XaParticipantSession session, XaStartRequest start, XaBranch branch) {
        if (branch.isActive() && !branch.hasRoomFor(session)) {
            String reason = ReasonTexts.PERMANENT + "too many sessions: limit=" + Protocol.MAX_GROUP_COUNT;
            rollBack(branch, XAException.XA_RBOTHER, reason);
        }
        XaBranch.XaBranchPart part = part(session, start.part());
        boolean isRepetition = !branch.isActive()
                || branch.hasPart(part)
                || start.kind() == BranchStart.REPLAY && windows.isSpent(part);
        if (!isRepetition) {
            store.involve(branch, session.producerId());
            branch.enter(session, part);
        }
        session.associate(new XaAssociation(start.xid(), branch, part, isRepetition));
    }

    private void onTimeout(XaBranch branch) {
        if (branch.isActive()) {
            rollBack(branch, XAException.XA_RBTIMEOUT, "timeout: timeoutMs=" + branch.timeoutMs());
            loop.requestCycle();
        }
    }

    /** Rolls back an unprepared branch that has kept consumed messages beyond their acknowledgement timeout. */
    public void onAckTimeout(XaBranch branch, String reason) {
        rollBack(branch, XAException.XA_RBTIMEOUT, ErrorCode.ACK_TIMED_OUT.label() + " " + reason);
    }

    /** Rolls back an unprepared branch without a request from the transaction manager. */
    void rollBack(XaBranch branch, int code, String reason) {
        LOGGER.warn(
                "transaction rolled back: xid={} reason={} clientId={} connection={} startedMs={}",
                branch.xid(),
                reason,
                branch.origin().clientId(),
                branch.origin().connection(),
                branch.origin().startedMs());
        // The outcome must survive a restart. Otherwise: 1. Another consumer acknowledges a requeued message. 2. The
        // broker restarts. 3. The client, unaware of the rollback, replays the branch and commits it.
        try (RecordGroup group = effects.openGroup()) {
            windows.spend(branch);
            store.recordOutcome(branch.xid(), BranchOutcome.ROLLED_BACK, effects);
            group.end();
        }
        undo(branch, code, reason);
    }

    /** The branch is kept for the transaction manager, which still has to complete it. */
    private void undo(XaBranch branch, int code, String reason) {
        branch.rollBack(code, reason, redelivery);
        branch.startTimer(loop.schedule(settings.xa().outcomeRetentionMs(), () -> store.remove(branch)));
    }

    public XaBranchResult end(XaParticipantSession session, XaEndRequest end) {
        XaAssociation association = session.association();
        if (association == null || !association.xid().equals(end.xid())) {
            // After a long outage a client reclaims the deliveries of a part, and replays only its end.
            requeue(session, end);
            return endedBefore(session, end);
        }
        XaBranch branch = association.branch();
        leave(session);
        if (branch != null && end.isUncounted()) {
            branch.work().markUncounted();
        }
        XaBranchResult result = XaBranchResult.OK;
        if (branch == null || branch.isPrepared() || association.isRepetition()) {
            // The branch already has this work, transferred before the client was disconnected.
            requeue(session, end);
        } else if (branch.isRolledBack()) {
            requeue(session, end);
            result = XaBranchResult.rolledBack(branch);
        } else if (end.kind() == BranchEnd.FAIL) {
            requeue(session, end);
            undo(branch, XAException.XA_RBROLLBACK, "ended with TMFAIL");
        } else {
            result = transferWork(session, end, branch);
        }
        session.transaction().clear();
        return result;
    }

    private XaBranchResult endedBefore(XaParticipantSession session, XaEndRequest end) {
        XaBranch branch = store.find(end.xid());
        if (branch == null) {
            return XaBranchResult.UNKNOWN;
        } else if (branch.isRolledBack()) {
            return XaBranchResult.rolledBack(branch);
        } else if (end.kind() == BranchEnd.FAIL && !branch.isPrepared()) {
            // After a rejected early start, the Xid is another branch's.
            if (branch.involves(session.producerId())) {
                if (end.isUncounted()) {
                    branch.work().markUncounted();
                }
                undo(branch, XAException.XA_RBROLLBACK, "ended with TMFAIL");
            }
            return XaBranchResult.OK;
        }
        return branch.hasPart(part(session, end.part()))
                ? XaBranchResult.OK
                : XaBranchResult.protocol("session is not associated with the branch: xid=" + end.xid());
    }

    private static void requeue(XaParticipantSession session, XaEndRequest end) {
        for (DeliveryIdRange range : end.ranges()) {
            session.requeue(range, end.isUncounted());
        }
    }

    private XaBranchResult transferWork(XaParticipantSession session, XaEndRequest end, XaBranch branch) {
        for (DeliveryIdRange range : end.ranges()) {
            session.transferTo(range, branch.work());
        }
        TransactionSendBuffer sends = session.transaction();
        sends.chargeFanOut(branch.work().consumedCount() > 0);
        long length = branch.work().memoryLength() + sends.memoryLength();
        long memoryLimit = settings.limits().transactionMemory(settings.isDurable());
        boolean mustSpill = sends.isInMemory()
                && settings.isDurable()
                && (length > memoryLimit || branch.work().hasLarge());
        if (mustSpill && !end.isRollbackOnly()) {
            sends.spill();
        }
        try {
            sends.checkCommittable(end.sendCount());
        } catch (RequestRejectedException e) {
            return reject(branch, e.code(), e.getMessage());
        }
        if (end.isRollbackOnly()) {
            return reject(
                    branch,
                    ErrorCode.TRANSACTION_ROLLED_BACK,
                    "a consumed message was redelivered to another consumer");
        } else if (!mustSpill && length > memoryLimit) {
            String lengths = "length=" + length + " limit=" + memoryLimit;
            return reject(branch, ErrorCode.TRANSACTION_TOO_LARGE, "transaction too large: " + lengths);
        }
        sends.moveTo(branch.work(), session.sender());
        branch.addPart(part(session, end.part()));
        return XaBranchResult.OK;
    }

    /** Rolls back an unprepared branch for the reason of an error. */
    public XaBranchResult reject(XaBranch branch, ErrorCode code, String text) {
        if (ReasonTexts.rejectionOf(code, text) == RejectionKind.BACKPRESSURE) {
            branch.work().markUncounted();
        }
        XaBranchResult result = XaBranchResult.rolledBack(code, text);
        rollBack(branch, result.code(), result.text());
        return result;
    }

    /** Whether the session has started a part of this branch, and not ended it. */
    public static boolean isAssociated(XaParticipantSession session, BranchXid xid) {
        XaAssociation association = session.association();
        return association != null
                && !association.isRepetition()
                && association.xid().equals(xid);
    }

    /** Ends a session's association with its branch. */
    private static void leave(XaParticipantSession session) {
        XaAssociation association = session.association();
        session.associate(null);
        if (association != null && association.branch() != null) {
            association.branch().leave(session);
        }
    }

    /** Called when a session resumes on a new socket. It then replays the work that it has not transferred. */
    public void onReopened(XaParticipantSession session) {
        windows.adopt(session.producerId());
        XaAssociation association = session.association();
        leave(session);
        XaBranch branch = association == null ? null : association.branch();
        if (branch != null && branch.isActive() && branch.partCount() == 0 && !branch.hasAssociatedSession()) {
            store.remove(branch);
        }
    }

    /** Called when a session has closed. Rolls back the unprepared branches that involve it. */
    public void onEnded(XaParticipantSession session) {
        leave(session);
        for (XaBranch branch : unpreparedOf(session)) {
            if (XidFormat.isCrossShard(branch.xid())) {
                // Only a commit creates such a branch, so the application has not failed at its messages.
                branch.work().markUncounted();
            }
            rollBack(branch, XAException.XA_RBCOMMFAIL, "connection of a participating session was closed");
        }
        windows.abandon(session.producerId());
    }

    /** The branches that the end of a session would roll back. */
    public List<XaBranch> unpreparedOf(XaParticipantSession session) {
        return store.involving(session.producerId()).stream()
                .filter(XaBranch::isActive)
                .toList();
    }

    /** Called after {@link #onEnded} if the client will not resume the session. */
    public void forget(XaParticipantSession session) {
        windows.forget(session.producerId());
    }

    /** Whether a message that the session claims to hold was consumed by a branch that involves the session. */
    public boolean holds(XaParticipantSession session, MessageQueue queue, long messageNumber) {
        return store.holds(session.producerId(), queue, messageNumber);
    }
}
