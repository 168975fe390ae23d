package io.epona.jms.receive;

import io.epona.protocol.BranchXid;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps prefetched messages from overtaking an earlier message of their group that an undecided branch has consumed.
 *
 * <p>The broker holds such a group back, but cannot recall what it has sent. So if the application asks for a message before the
 * branch has committed, the session first returns all that it has prefetched, and gets again what the broker may deliver. With one
 * transaction after the other that never happens. Guarded by the session's lock.
 */
public final class GroupFence {
    /** Branches that may have consumed the predecessor of a message that is prefetched or on its way. */
    private final Set<BranchXid> undecided = new HashSet<>();

    /** How many consumers have yet to return what they have prefetched. */
    private int drainingCount;

    /** The session does not work on a branch any more that has consumed these deliveries. */
    public void raise(BranchXid xid, List<AckRange> consumed) {
        for (AckRange range : consumed) {
            if (range.consumer().prefetch().hasGroups()) {
                undecided.add(xid);
                return;
            }
        }
    }

    /** Nothing of the branch comes back. */
    public void onCommitted(BranchXid xid) {
        undecided.remove(xid);
    }

    /** Whether prefetched messages must not be shown. */
    boolean isUp() {
        return drainingCount > 0 || !undecided.isEmpty();
    }

    /** Whether consumers are returning what they have prefetched, and must get no credit. */
    boolean isDraining() {
        return drainingCount > 0;
    }

    /** All that was prefetched so far goes back to the broker. */
    void lower() {
        undecided.clear();
    }

    void beginDrain() {
        drainingCount++;
    }

    void endDrain() {
        drainingCount--;
    }
}
