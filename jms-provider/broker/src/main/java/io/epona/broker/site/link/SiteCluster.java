package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ClusterMemberRow;
import io.epona.protocol.report.MembershipRow;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A node's cluster, for operators at the site port. The defaults are those of a single broker. Any thread; never
 * blocks.
 */
public interface SiteCluster {
    /** The report {@code cluster}. */
    List<ClusterMemberRow> members();

    /** The report {@code membership}. */
    default Optional<MembershipRow> membership() {
        return Optional.empty();
    }

    /**
     * Handles the request {@code ChangeMembers}, and gives the event and its details to the audit log if it has an
     * effect.
     */
    default void changeMembers(long version, String target, BiConsumer<String, Object[]> audit)
            throws RequestRejectedException {
        throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "broker is not part of a cluster");
    }
}
