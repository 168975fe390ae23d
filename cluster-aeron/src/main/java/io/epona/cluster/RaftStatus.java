package io.epona.cluster;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.log.RaftLogExtent;
import java.util.NavigableMap;

/**
 * The state of a node's consensus module at one moment.
 *
 * @param role leader, follower or electing
 * @param term the leadership term that it has last joined
 * @param termBases for each term in its log, where that begins
 */
record RaftStatus(Role role, long term, long commitPosition, RaftLogExtent log, NavigableMap<Long, Long> termBases) {
    /** Where the entries of a term and all earlier ones end; {@link Long#MAX_VALUE} if no later term is known. */
    long endOf(long earlierTerm) {
        return termBases.tailMap(earlierTerm, false).values().stream()
                .min(Long::compare)
                .orElse(Long.MAX_VALUE);
    }
}
