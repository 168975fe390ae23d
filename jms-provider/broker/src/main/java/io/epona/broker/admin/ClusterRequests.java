package io.epona.broker.admin;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.ClusterView;
import java.util.Optional;

/** The broker's access to the cluster that it leads. Event loop only. */
public final class ClusterRequests {
    /** Null for a single broker. */
    private Agreement agreement;

    /** Makes the broker a cluster's leader. Called before it serves. */
    public void attach(Agreement consensus) {
        agreement = consensus;
    }

    /** Empty for a single broker. */
    Optional<ClusterView> view() {
        return agreement == null ? Optional.empty() : agreement.view();
    }
}
