package io.epona.jms.shard;

import io.epona.jms.xa.BranchPlacements.Placement;
import io.epona.jms.xa.XaResponse;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import java.util.HashMap;
import java.util.Map;
import javax.transaction.xa.XAException;

/**
 * The association of a JMS session with XA branches. It alone decides which {@code start} and {@code end} calls are
 * legal, with or without shards. Guarded by the session lock, except for {@link #current}.
 */
final class XaAssociation {
    /** The states of an association. Each may only be followed by the next, or by the first. */
    private enum State {
        NONE,
        /** A start awaits the broker. */
        STARTING,
        ACTIVE,
        /** The association has ended on only some shards. */
        ENDING
    }

    /** How the session has left a branch. */
    enum Exit {
        SUSPENDED,
        ENDED,
        /** The session's part of the branch has failed, so the session no longer takes part in it. */
        FAILED;

        static Exit of(BranchEnd kind) {
            return kind == BranchEnd.SUSPEND ? SUSPENDED : kind == BranchEnd.SUCCESS ? ENDED : FAILED;
        }
    }

    private record Former(Placement placement, Exit exit) {}

    /** The uncompleted branches that the session has left. This also keeps their placements alive. */
    private final Map<BranchXid, Former> former = new HashMap<>();

    /** How many were uncompleted at the last sweep. The next waits for twice as many, so a start scans few. */
    private int keptCount;

    private State state = State.NONE;
    private BranchXid xid;
    private volatile Placement current;

    private void moveTo(State next) {
        if (next != State.NONE && next.ordinal() != state.ordinal() + 1) {
            throw new IllegalStateException("illegal XA association transition: from=" + state + " to=" + next);
        }
        state = next;
    }

    /** The branch, from the completion of a start to that of its end; otherwise null. Any thread. */
    Placement current() {
        return current;
    }

    /** Whether this is the {@linkplain #current current} branch. */
    boolean isIn(BranchXid branch) {
        return current != null && xid.equals(branch);
    }

    boolean isEnding() {
        return state == State.ENDING;
    }

    /** Checks a start, which {@link #onStarted} or {@link #onStartFailed} must follow. */
    void beginStart(BranchXid started, BranchStart kind) throws XAException {
        if (state != State.NONE) {
            throw XaResponse.failure(
                    XAException.XAER_PROTO, "session is already associated with an XA branch: xid=" + xid);
        } else if (kind == BranchStart.RESUME && exitFrom(started) != Exit.SUSPENDED) {
            int code = exitFrom(started) == Exit.ENDED ? XAException.XAER_PROTO : XAException.XAER_NOTA;
            throw XaResponse.failure(code, "branch is not suspended: xid=" + started);
        }
        moveTo(State.STARTING);
        xid = started;
    }

    void onStarted(Placement placement) {
        moveTo(State.ACTIVE);
        if (former.size() > 2 * keptCount) {
            former.values().removeIf(each -> each.placement().isOver());
            keptCount = former.size();
        }
        placement.addAssociations(1);
        current = placement;
    }

    void onStartFailed() {
        moveTo(State.NONE);
    }

    /** Returns whether this is the end of the current association, which {@link #onEnded} must follow. */
    boolean beginEnd(BranchXid ended) {
        boolean isCurrent = state == State.ACTIVE && xid.equals(ended);
        if (isCurrent) {
            moveTo(State.ENDING);
        }
        return isCurrent;
    }

    void onEnded(Exit exit) {
        moveTo(State.NONE);
        former.put(xid, new Former(current, exit));
        current.addAssociations(-1);
        current = null;
    }

    /**
     * Checks the end of a branch that is suspended, has ended before, or is being ended by another thread, and returns
     * the branch.
     */
    Placement endAgain(BranchXid ended, BranchEnd kind) throws XAException {
        boolean isBeingEnded = isEnding() && xid.equals(ended);
        if (!isBeingEnded && exitFrom(ended) == Exit.FAILED) {
            throw XaResponse.failure(XAException.XAER_NOTA, "session has no part in this branch: xid=" + ended);
        } else if (kind == BranchEnd.SUSPEND) {
            throw XaResponse.failure(
                    XAException.XAER_PROTO, "session is not associated with this XA branch: xid=" + ended);
        } else if (isBeingEnded) {
            return current;
        }
        Placement placement = former.get(ended).placement();
        former.put(ended, new Former(placement, Exit.ENDED));
        return placement;
    }

    /** Notes that a repeated end has failed the session's part. */
    void onFailed(Placement placement) {
        former.put(placement.xid(), new Former(placement, Exit.FAILED));
    }

    /**
     * How the session has left a branch. The result is also {@link Exit#FAILED} if the session never took part, or the
     * branch can take no more work.
     */
    private Exit exitFrom(BranchXid branch) {
        Former found = former.get(branch);
        return found == null || !found.placement().isOpen() ? Exit.FAILED : found.exit();
    }
}
