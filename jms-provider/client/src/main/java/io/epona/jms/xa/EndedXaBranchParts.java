package io.epona.jms.xa;

import io.epona.jms.receive.XaMessageGroupOrderGuard;
import io.epona.jms.send.ResendBufferArena;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;

/** A session's ended parts of XA branches that are not yet prepared, in order. Guarded by the session lock. */
final class EndedXaBranchParts implements Iterable<SessionXaBranchPart> {
    private final List<SessionXaBranchPart> parts = new ArrayList<>();
    private final XaMessageGroupOrderGuard orderGuard;

    EndedXaBranchParts(XaMessageGroupOrderGuard orderGuard) {
        this.orderGuard = orderGuard;
    }

    /**
     * Adds a part. The message groups that any part of its branch consumed from are blocked until the branch is
     * decided.
     */
    void add(SessionXaBranchPart ended) {
        parts.add(ended);
        for (SessionXaBranchPart part : parts) {
            if (part.xid().equals(ended.xid())) {
                orderGuard.raise(part.xid(), part.ranges());
            }
        }
    }

    /** A restarted broker delivers before the parts are replayed, so it does not hold their groups back. */
    void onLinkLost() {
        parts.forEach(part -> orderGuard.raise(part.xid(), part.ranges()));
    }

    List<SessionXaBranchPart> of(BranchXid xid) {
        return parts.stream().filter(part -> part.xid().equals(xid)).toList();
    }

    SessionXaBranchPart last(BranchXid xid) throws XAException {
        List<SessionXaBranchPart> found = of(xid);
        if (found.isEmpty()) {
            throw XaResponse.failure(XAException.XAER_NOTA, "session has no part in this branch: xid=" + xid);
        }
        return found.get(found.size() - 1);
    }

    /** Removes the parts of a branch and releases their sends, which need not be replayed any more. */
    void drop(BranchXid xid, ResendBufferArena arena, Consumer<SessionXaBranchPart> onDropped) {
        for (Iterator<SessionXaBranchPart> each = parts.iterator(); each.hasNext(); ) {
            SessionXaBranchPart part = each.next();
            if (part.xid().equals(xid)) {
                each.remove();
                part.sends().forEach(arena::release);
                onDropped.accept(part);
            }
        }
    }

    @Override
    public Iterator<SessionXaBranchPart> iterator() {
        return parts.iterator();
    }
}
