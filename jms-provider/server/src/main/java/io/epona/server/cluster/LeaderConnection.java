package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.EponaUri;
import io.epona.protocol.report.MembershipRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardMap;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.site.ClusterSiteOption;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** A command's way to the leader: its client port, or the site port of a standby. All calls block. */
interface LeaderConnection extends AutoCloseable {
    /** Commands connect through {@link ClusterChoice}. */
    static LeaderConnection open(AdminCommandOptions options, ClusterSiteOption site)
            throws CommandFailedException, JMSException, IOException {
        return site.isGiven() ? new SitePort(site, options.broker()) : ClientPort.open(options);
    }

    ClusterView view() throws CommandFailedException, JMSException, IOException;

    /** Empty for a single broker, and for a release that has no such report. */
    Optional<MembershipRow> membership() throws CommandFailedException, JMSException, IOException;

    void changeMembers(long version, String target) throws CommandFailedException, JMSException, IOException;

    /** The addresses at which it looks for the leader. */
    List<EponaUri.Host> hosts();

    /** Whether some of the {@link #hosts} may belong to another cluster than that with these members. */
    boolean mayReachAnotherCluster(Collection<String> members) throws JMSException;

    @Override
    void close() throws JMSException;

    /** One connection, which follows failovers. */
    record ClientPort(EponaAdmin admin, List<EponaUri.Host> hosts) implements LeaderConnection {
        static ClientPort open(AdminCommandOptions options) throws CommandFailedException, JMSException, IOException {
            EponaAdmin admin = options.connectWithoutRouting();
            return new ClientPort(admin, EponaUri.parse(options.broker().url()).hosts());
        }

        /** Neither a follower nor a standby has a client port, so asking each address would not tell them apart. */
        @Override
        public boolean mayReachAnotherCluster(Collection<String> members) throws JMSException {
            List<ShardRow> shards = rows(ReportType.SHARD).stream()
                    .filter(this::mayListOtherShard)
                    .toList();
            boolean hasOtherCluster = !rows(ReportType.SITE).isEmpty() || !shards.isEmpty();
            return shards.stream().anyMatch(this::listsOtherShard)
                    || hasOtherCluster && !MemberHosts.cover(members, hosts);
        }

        /** Shards may share their machines, so that only the ports tell them apart. */
        private boolean listsOtherShard(ShardRow row) {
            return ShardMap.parse(row.map()).addresses().entrySet().stream()
                    .filter(shard -> shard.getKey() != row.shard())
                    .flatMap(shard -> EponaUri.parse(shard.getValue()).hosts().stream())
                    .anyMatch(hosts::contains);
        }

        private boolean mayListOtherShard(ShardRow row) {
            if (row.map().isEmpty()) {
                return false;
            }
            String own = ShardMap.parse(row.map()).addresses().get(row.shard());
            return own == null || !EponaUri.parse(own).hosts().containsAll(hosts);
        }

        private <R extends Row> List<R> rows(ReportType<R> type) throws JMSException {
            return BrokerReports.list(admin, type, "");
        }

        @Override
        public ClusterView view() throws CommandFailedException, JMSException {
            return ClusterStatusQuery.read(admin);
        }

        @Override
        public Optional<MembershipRow> membership() throws JMSException {
            return ClusterStatusQuery.membership(admin);
        }

        @Override
        public void changeMembers(long version, String target) throws JMSException {
            admin.changeMembers(version, target);
        }

        @Override
        public void close() throws JMSException {
            admin.close();
        }
    }

    /** Finds the leader anew for each call. */
    record SitePort(ClusterSiteOption site, BrokerLoginOptions login) implements LeaderConnection {
        @Override
        public List<EponaUri.Host> hosts() {
            return site.hosts();
        }

        @Override
        public boolean mayReachAnotherCluster(Collection<String> members) {
            return !MemberHosts.cover(members, hosts()) && site.reachesSeveralSites();
        }

        @Override
        public ClusterView view() throws CommandFailedException, IOException {
            return site.read(login);
        }

        @Override
        public Optional<MembershipRow> membership() throws CommandFailedException, IOException {
            return site.membership(login);
        }

        @Override
        public void changeMembers(long version, String target) throws CommandFailedException, IOException {
            site.changeMembers(login, version, target);
        }

        @Override
        public void close() {
            // No connection stays open.
        }
    }
}
