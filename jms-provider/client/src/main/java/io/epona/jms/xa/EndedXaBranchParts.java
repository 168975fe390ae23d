package io.epona.jms.xa;

import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.XaMessageGroupOrderGuard;
import io.epona.jms.send.ResendBufferArena;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;

/** A session's ended parts of XA branches that are not yet prepared, in order. Guarded by the session lock. */
final class EndedXaBranchParts implements Iterable<SessionXaBranchPart> {
    private final Set<SessionXaBranchPart> parts = new LinkedHashSet<>();
    private final Map<BranchXid, Branch> branches = new HashMap<>();
    private final XaMessageGroupOrderGuard orderGuard;

    /** The parts of one branch, and the consumers from which they have consumed. */
    private record Branch(List<SessionXaBranchPart> parts, Set<ClientConsumer> consumers) {}

    EndedXaBranchParts(XaMessageGroupOrderGuard orderGuard) {
        this.orderGuard = orderGuard;
    }

    /**
     * Adds a part. The message groups that any part of its branch consumed from are blocked until the branch is
     * decided.
     */
    void add(SessionXaBranchPart ended) {
        parts.add(ended);
        Branch branch = branches.computeIfAbsent(ended.xid(), xid -> new Branch(new ArrayList<>(), new HashSet<>()));
        branch.parts().add(ended);
        ended.ranges().forEach(range -> branch.consumers().add(range.consumer()));
        orderGuard.raise(ended.xid(), branch.consumers());
    }

    /** A restarted broker delivers before the parts are replayed, so it does not hold their groups back. */
    void onLinkLost() {
        branches.forEach((xid, branch) -> orderGuard.raise(xid, branch.consumers()));
    }

    boolean has(BranchXid xid) {
        return branches.containsKey(xid);
    }

    /** Returns a copy. */
    List<SessionXaBranchPart> of(BranchXid xid) {
        return has(xid) ? List.copyOf(branches.get(xid).parts()) : List.of();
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
        List<SessionXaBranchPart> dropped = of(xid);
        branches.remove(xid);
        for (SessionXaBranchPart part : dropped) {
            parts.remove(part);
            part.sends().forEach(arena::release);
            onDropped.accept(part);
        }
    }

    @Override
    public Iterator<SessionXaBranchPart> iterator() {
        return parts.iterator();
    }
}
