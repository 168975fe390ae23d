package io.epona.jms.receive;

import io.epona.protocol.BranchXid;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps prefetched messages from overtaking an earlier message of their group that an undecided XA branch has consumed.
 *
 * <p>The broker holds such a group back, but cannot recall what it has already sent. So if the application receives
 * before the branch has committed, the session first returns its prefetched messages and fetches again. That never
 * happens if transactions run one after the other. Guarded by the session lock.
 */
public final class XaMessageGroupOrderGuard {
    /** Branches that may have consumed the predecessor of a message that is prefetched or on its way. */
    private final Set<BranchXid> undecided = new HashSet<>();

    /** Called when the session leaves a branch that has consumed from these consumers. */
    public void raise(BranchXid xid, Set<ClientConsumer> consumers) {
        for (ClientConsumer consumer : consumers) {
            if (consumer.prefetch().hasGroups()) {
                undecided.add(xid);
                return;
            }
        }
    }

    /** A committed branch requeues nothing, so it no longer needs the guard. */
    public void onCommitted(BranchXid xid) {
        undecided.remove(xid);
    }

    /** Whether prefetched messages must not be delivered to the application. */
    boolean isUp() {
        return !undecided.isEmpty();
    }

    /** Called when everything prefetched so far is being returned to the broker. */
    void lower() {
        undecided.clear();
    }
}
