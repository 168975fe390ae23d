package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;

/** The conditions under which a leader may step down by its own choice, whatever its reason. */
final class Handovers {
    /** The age of the acknowledgements and probes by which the other nodes count as caught up. */
    private static final long MAX_EVIDENCE_AGE_MS = 1_000;

    private Handovers() {}

    /** Whether this node leads, and the others could serve without it. An election would make a resync start over. */
    static boolean isPossible(ClusterView view) {
        return view.self().role() == Role.LEADER
                && view.canStop(view.node())
                && !view.risksLockoutWithout(view.node())
                && view.members().stream().noneMatch(member -> member.role() == Role.RESYNCING);
    }

    static boolean areOthersCaughtUp(ClusterView view) {
        return view.isFreshWithout(view.node(), MAX_EVIDENCE_AGE_MS);
    }

    static boolean isSuccessor(ClusterView.Member member, ClusterView view) {
        return member.role() == Role.FOLLOWER
                && member.reloadError().isEmpty()
                && view.fitnessOf(member).listenError().isEmpty()
                && !view.isClockWrong(member);
    }
}
