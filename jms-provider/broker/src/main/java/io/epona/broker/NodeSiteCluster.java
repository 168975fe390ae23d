package io.epona.broker;

import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.admin.report.ClusterReport;
import io.epona.broker.replica.Agreement;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.link.SiteCluster;
import io.epona.protocol.report.ClusterMemberRow;
import io.epona.protocol.report.MembershipRow;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Gives the site port the same control of the cluster as the client port has. */
final class NodeSiteCluster implements SiteCluster {
    private final ClusterLeaderControl control = new ClusterLeaderControl();

    NodeSiteCluster(Optional<Agreement> consensus) {
        consensus.ifPresent(control::attach);
    }

    @Override
    public List<ClusterMemberRow> members() {
        return control.view().map(ClusterReport::rows).orElse(List.of());
    }

    @Override
    public Optional<MembershipRow> membership() {
        return control.membership();
    }

    @Override
    public void changeMembers(long version, String target, BiConsumer<String, Object[]> audit)
            throws RequestRejectedException {
        control.changeMembers(version, target, audit);
    }
}
