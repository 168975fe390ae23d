package io.epona.jms.branch;

import io.epona.jms.receive.GroupFence;
import io.epona.jms.send.Chunks;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import javax.transaction.xa.XAException;

/** A session's ended parts of XA branches that are not yet prepared, in order. Guarded by the session lock. */
final class EndedParts implements Iterable<BranchPart> {
    private final List<BranchPart> parts = new ArrayList<>();
    private final GroupFence fence;

    EndedParts(GroupFence fence) {
        this.fence = fence;
    }

    /**
     * Adds a part. The message groups that any part of its branch consumed from are fenced until the branch is decided.
     */
    void add(BranchPart ended) {
        parts.add(ended);
        for (BranchPart part : parts) {
            if (part.xid().equals(ended.xid())) {
                fence.raise(part.xid(), part.ranges());
            }
        }
    }

    /** A restarted broker delivers before the parts are replayed, so it does not hold their groups back. */
    void onLinkLost() {
        parts.forEach(part -> fence.raise(part.xid(), part.ranges()));
    }

    List<BranchPart> of(BranchXid xid) {
        return parts.stream().filter(part -> part.xid().equals(xid)).toList();
    }

    BranchPart last(BranchXid xid) throws XAException {
        List<BranchPart> found = of(xid);
        if (found.isEmpty()) {
            throw BranchAnswer.failure(XAException.XAER_NOTA, "session has no part in this branch: xid=" + xid);
        }
        return found.get(found.size() - 1);
    }

    /** Forgets the parts of a branch, with their sends and deliveries: they need not be replayed any more. */
    void drop(BranchXid xid, Chunks chunks) {
        for (Iterator<BranchPart> each = parts.iterator(); each.hasNext(); ) {
            BranchPart part = each.next();
            if (part.xid().equals(xid)) {
                each.remove();
                part.sends().forEach(chunks::giveBack);
                part.ranges().forEach(range -> range.consumer().deliveries().confirm(range.from(), range.to()));
            }
        }
    }

    @Override
    public Iterator<BranchPart> iterator() {
        return parts.iterator();
    }
}
