package io.epona.jms.xa;

import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A session's parts that have consumed in a branch which is being rolled back. A restarted broker knows neither the
 * branch nor its deliveries. So a resume still claims those, and repeats only the part's end, which requeues them as
 * seen and starts no branch. Guarded by the session lock.
 */
final class UndoneXaBranchParts {
    private final List<SessionXaBranchPart> pending = new ArrayList<>();

    /** Their rollback is over, but the session has not resumed since. */
    private final List<SessionXaBranchPart> finished = new ArrayList<>();

    void add(SessionXaBranchPart part) {
        pending.add(part);
    }

    Stream<SessionXaBranchPart> all() {
        return Stream.concat(finished.stream(), pending.stream());
    }

    void finish(BranchXid xid) {
        pending.stream().filter(part -> part.xid().equals(xid)).forEach(finished::add);
        pending.removeAll(finished);
    }

    /** Returns whether there were any. */
    boolean forgetFinished() {
        boolean hadAny = !finished.isEmpty();
        finished.forEach(SessionXaBranchPart::forgetDeliveries);
        finished.clear();
        return hadAny;
    }
}
