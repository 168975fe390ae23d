package io.epona.broker.admin;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.MembershipRow;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The broker's access to the cluster that it leads. Any thread, after {@link #attach}. */
public final class ClusterLeaderControl {
    /** Null for a single broker. */
    private Agreement agreement;

    /** Makes the broker a cluster's leader. Called before it starts serving. */
    public void attach(Agreement consensus) {
        agreement = consensus;
    }

    /** Empty for a single broker. */
    public Optional<ClusterView> view() {
        return agreement == null ? Optional.empty() : agreement.view();
    }

    /**
     * Checks a request to step down. It names a term, because a client resends it to the next leader if the response is
     * lost.
     *
     * @return false if that term has ended, so that nothing is left to do
     */
    boolean checkStepDown(long term) throws RequestRejectedException {
        ClusterView view = view().orElseThrow(() -> rejection("broker is not part of a cluster"));
        ClusterView.Member self = view.self();
        if (term > self.term()) {
            throw rejection("term has not begun: term=" + term + " current=" + self.term());
        } else if (term < self.term() || self.role() != ClusterView.Role.LEADER) {
            return false;
        } else if (!view.canStop(view.node())) {
            throw rejection("leader cannot step down, the other nodes do not form a quorum: leader=" + view.node()
                    + " healthyFollowers=" + view.remainingWithout(view.node()) + " quorum=" + view.quorum());
        } else if (view.risksLockoutWithout(view.node())) {
            throw rejection("leader cannot step down, another node has other users or permissions;"
                    + " epona status names it: leader=" + view.node());
        }
        return true;
    }

    /** Empty for a single broker. */
    public Optional<MembershipRow> membership() {
        return Optional.ofNullable(agreement)
                .flatMap(Agreement::memberChange)
                .map(change ->
                        new MembershipRow(change.version(), change.members(), change.target(), change.waitReason()));
    }

    /** See {@link Agreement#changeMembers}. A request that has an effect is audited. */
    public void changeMembers(long version, String target, BiConsumer<String, Object[]> audit)
            throws RequestRejectedException {
        if (agreement == null) {
            throw rejection("broker is not part of a cluster");
        }
        try {
            if (agreement.changeMembers(version, target)) {
                audit.accept(
                        "member change requested",
                        new Object[] {"version", version, "target", target.isEmpty() ? "cancel" : target});
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw rejection(e.getMessage());
        }
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }

    void stepDown() {
        agreement.stepDown();
    }
}
