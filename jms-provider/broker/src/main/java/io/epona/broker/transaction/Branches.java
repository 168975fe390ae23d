package io.epona.broker.transaction;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Sender;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.BranchEffects;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles XA start and end, which associate sessions with branches. Everything that a session sends and consumes
 * between the two belongs to the branch, and is transferred to it at the end. The branch is then independent of the
 * session, except that it is rolled back if the session is lost before the prepare.
 */
public final class Branches {
    private static final Logger LOGGER = LoggerFactory.getLogger(Branches.class);

    private final CoreSettings settings;
    private final TransactionSpace space;
    private final BranchStore store;
    private final BrokerLoop loop;
    private final Returns returns;

    public Branches(
            CoreSettings settings, TransactionSpace space, BranchStore store, BrokerLoop loop, Returns returns) {
        this.settings = settings;
        this.space = space;
        this.store = store;
        this.loop = loop;
        this.returns = returns;
    }

    /**
     * A session's association with a branch.
     *
     * @param branch null if the branch has completed and the session is replaying its work
     * @param isRepetition whether the branch already has this part, which is therefore discarded
     */
    public record Association(BranchXid xid, Branch branch, Branch.Part part, boolean isRepetition) {}

    /** An XA start request. */
    public record Start(BranchXid xid, int part, BranchStart kind, long timeoutMs) {}

    /**
     * An XA end request.
     *
     * @param isDoomed whether the client knows that a message it consumed was redelivered to another consumer
     * @param ranges the consumed deliveries
     */
    public record End(
            BranchXid xid, int part, BranchEnd kind, boolean isDoomed, long sendCount, Iterable<Range> ranges) {}

    public BranchStore store() {
        return store;
    }

    public BranchAnswer start(BranchMember session, Start start) {
        Association former = session.association();
        if (former != null) {
            leave(session);
            if (former.branch() != null && former.branch().is(Branch.State.ACTIVE)) {
                rollBack(former.branch(), XAException.XA_RBPROTO, "session started another branch");
            }
        }
        Branch branch = store.find(start.xid());
        return switch (start.kind()) {
            case BEGIN -> begin(session, start, branch);
            case JOIN, RESUME -> join(session, start, branch);
            case REPLAY -> replay(session, start, branch);
            default -> throw new ViolationException(ErrorCode.MALFORMED_FRAME, "unknown XA start kind: kind=" + start.kind());
        };
    }

    private BranchAnswer begin(BranchMember session, Start start, Branch known) {
        BranchOutcomes.Entry outcome = store.outcomes().find(start.xid());
        if (known != null || outcome != null && outcome.isHeuristic()) {
            return new BranchAnswer(XAException.XAER_DUPID, "branch exists: xid=" + start.xid());
        }
        store.outcomes().remove(start.xid());
        try {
            space.throttle().heap().charge(HeapBudget.Use.CLIENT, HeapSizes.BRANCH);
        } catch (RefusedException e) {
            // A client may continue without awaiting this response. Its work is discarded, and the branch stays
            // unknown.
            session.associate(new Association(start.xid(), null, part(session, start.part()), true));
            return new BranchAnswer(XAException.XAER_RMERR, e.code().label() + " " + e.getMessage());
        }
        enter(session, start, create(session, start));
        return BranchAnswer.OK;
    }

    private BranchAnswer join(BranchMember session, Start start, Branch known) {
        if (known == null) {
            return BranchAnswer.UNKNOWN;
        } else if (known.is(Branch.State.PREPARED)) {
            return BranchAnswer.protocol("branch is prepared: xid=" + start.xid());
        } else if (known.is(Branch.State.ROLLED_BACK)) {
            return BranchAnswer.rolledBack(known);
        }
        enter(session, start, known);
        return BranchAnswer.OK;
    }

    /** A resuming client replays the work from before it was disconnected, whether or not the broker has it. */
    private BranchAnswer replay(BranchMember session, Start start, Branch known) {
        if (known == null && store.outcomes().find(start.xid()) != null) {
            session.associate(new Association(start.xid(), null, part(session, start.part()), true));
        } else {
            enter(session, start, known == null ? create(session, start) : known);
        }
        return BranchAnswer.OK;
    }

    private static Branch.Part part(BranchMember session, int number) {
        return new Branch.Part(session.producerId(), number);
    }

    private Branch create(BranchMember session, Start start) {
        long timeoutMs = start.timeoutMs() == 0 ? settings.transactions().timeoutMs() : start.timeoutMs();
        Sender sender = session.sender();
        BranchEffects.Origin origin = new BranchEffects.Origin(sender.id(), sender.clientId(), store.nowMs());
        Branch branch = new Branch(start.xid(), origin, timeoutMs, store.newWork());
        branch.startTimer(loop.schedule(timeoutMs, () -> onTimeout(branch)));
        store.add(branch);
        return branch;
    }

    private void enter(BranchMember session, Start start, Branch branch) {
        if (branch.is(Branch.State.ACTIVE) && !branch.hasRoomFor(session)) {
            rollBack(branch, XAException.XA_RBOTHER, "too many sessions: limit=" + Protocol.MAX_GROUP_COUNT);
        }
        Branch.Part part = part(session, start.part());
        boolean isRepetition = !branch.is(Branch.State.ACTIVE) || branch.hasPart(part);
        if (!isRepetition) {
            branch.enter(session);
        }
        session.associate(new Association(start.xid(), branch, part, isRepetition));
    }

    private void onTimeout(Branch branch) {
        if (branch.is(Branch.State.ACTIVE)) {
            rollBack(branch, XAException.XA_RBTIMEOUT, "timeout: timeoutMs=" + branch.timeoutMs());
            loop.requestCycle();
        }
    }

    /** Rolls back an unprepared branch without a request from the transaction manager. */
    void rollBack(Branch branch, int code, String reason) {
        LOGGER.warn(
                "transaction rolled back: xid={} reason={} clientId={} connection={} startedMs={}",
                branch.xid(),
                reason,
                branch.origin().clientId(),
                branch.origin().connection(),
                branch.origin().startedMs());
        undo(branch, code, reason);
    }

    /** The branch is kept for the transaction manager, which still has to complete it. */
    private void undo(Branch branch, int code, String reason) {
        branch.rollBack(code, reason, returns);
        branch.startTimer(loop.schedule(settings.transactions().outcomeRetentionMs(), () -> store.remove(branch)));
    }

    public BranchAnswer end(BranchMember session, End end) {
        Association association = session.association();
        if (association == null || !association.xid().equals(end.xid())) {
            return endedBefore(session, end);
        }
        Branch branch = association.branch();
        leave(session);
        BranchAnswer answer = BranchAnswer.OK;
        if (branch == null || branch.is(Branch.State.PREPARED) || association.isRepetition()) {
            // The branch already has this work, transferred before the client was disconnected.
            giveBack(session, end);
        } else if (branch.is(Branch.State.ROLLED_BACK)) {
            giveBack(session, end);
            answer = BranchAnswer.rolledBack(branch);
        } else if (end.kind() == BranchEnd.FAIL) {
            giveBack(session, end);
            undo(branch, XAException.XA_RBROLLBACK, "ended with TMFAIL");
        } else {
            answer = handOver(session, end, branch);
        }
        session.transaction().clear();
        return answer;
    }

    private BranchAnswer endedBefore(BranchMember session, End end) {
        Branch branch = store.find(end.xid());
        if (branch == null) {
            return BranchAnswer.UNKNOWN;
        } else if (branch.is(Branch.State.ROLLED_BACK)) {
            return BranchAnswer.rolledBack(branch);
        } else if (end.kind() == BranchEnd.FAIL && !branch.is(Branch.State.PREPARED)) {
            undo(branch, XAException.XA_RBROLLBACK, "ended with TMFAIL");
            return BranchAnswer.OK;
        }
        return branch.hasPart(part(session, end.part()))
                ? BranchAnswer.OK
                : BranchAnswer.protocol("session is not associated with the branch: xid=" + end.xid());
    }

    private static void giveBack(BranchMember session, End end) {
        for (Range range : end.ranges()) {
            session.giveBack(range);
        }
    }

    private BranchAnswer handOver(BranchMember session, End end, Branch branch) {
        for (Range range : end.ranges()) {
            session.take(range, branch.work());
        }
        Transaction sends = session.transaction();
        sends.chargeFanOut(branch.work().consumedCount() > 0);
        if (sends.failure() != null) {
            return refuse(branch, sends.failure(), sends.failureText());
        } else if (sends.sendCount() != end.sendCount()) {
            String counts = "expected=" + end.sendCount() + " received=" + sends.sendCount();
            return refuse(branch, ErrorCode.TRANSACTION_ROLLED_BACK, "sends are missing: " + counts);
        } else if (sends.goneTarget() != null) {
            String gone = sends.goneTarget().describe();
            return refuse(branch, ErrorCode.TRANSACTION_ROLLED_BACK, "destination of a send was deleted: " + gone);
        } else if (end.isDoomed()) {
            return refuse(branch, ErrorCode.TRANSACTION_ROLLED_BACK, "a consumed message was redelivered to another consumer");
        }
        long length = branch.work().memoryLength() + sends.memoryLength();
        if (sends.isInMemory()
                && space.canSpill()
                && (length > space.memoryLimit() || branch.work().hasLarge())) {
            sends.spill();
        } else if (length > space.memoryLimit()) {
            String lengths = "length=" + length + " limit=" + space.memoryLimit();
            return refuse(branch, ErrorCode.TRANSACTION_TOO_LARGE, "transaction too large: " + lengths);
        }
        sends.moveTo(branch.work(), session.sender());
        branch.addPart(part(session, end.part()));
        return BranchAnswer.OK;
    }

    private BranchAnswer refuse(Branch branch, ErrorCode code, String text) {
        BranchAnswer answer = BranchAnswer.rolledBack(code, text);
        rollBack(branch, answer.code(), answer.text());
        return answer;
    }

    /** Ends a session's association with its branch. */
    private static void leave(BranchMember session) {
        Association association = session.association();
        session.associate(null);
        if (association != null && association.branch() != null) {
            association.branch().leave(session);
        }
    }

    /** Called when a session resumes on a new socket. It then replays the work that it has not transferred. */
    public void onReopened(BranchMember session) {
        Association association = session.association();
        leave(session);
        Branch branch = association == null ? null : association.branch();
        if (branch != null && branch.is(Branch.State.ACTIVE) && branch.partCount() == 0 && !branch.isWorkedOn()) {
            store.remove(branch);
        }
    }

    /** Called when a session has closed. Rolls back the unprepared branches that involve it. */
    public void onEnded(BranchMember session) {
        leave(session);
        for (Branch branch : store.all().toArray(new Branch[0])) {
            if (branch.is(Branch.State.ACTIVE) && branch.involves(session.producerId())) {
                rollBack(branch, XAException.XA_RBCOMMFAIL, "connection of a participating session was closed");
            }
        }
    }

    /** Whether a message that the session claims to hold was consumed by a branch that involves the session. */
    public boolean holds(BranchMember session, MessageQueue queue, long messageNumber) {
        return store.holds(session.producerId(), queue, messageNumber);
    }
}
