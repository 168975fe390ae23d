package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.MembershipRow;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.site.ClusterSiteOption;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Optional;

/** A command's way to the leader: its client port, or the site port of a standby. All calls block. */
interface LeaderConnection extends AutoCloseable {
    static LeaderConnection open(AdminCommandOptions options, ClusterSiteOption site)
            throws CommandFailedException, JMSException, IOException {
        return site.isGiven() ? new SitePort(site, options.broker()) : new ClientPort(options.connectWithoutRouting());
    }

    ClusterView view() throws CommandFailedException, JMSException, IOException;

    /** Empty for a single broker, and for a release that has no such report. */
    Optional<MembershipRow> membership() throws CommandFailedException, JMSException, IOException;

    void changeMembers(long version, String target) throws CommandFailedException, JMSException, IOException;

    @Override
    void close() throws JMSException;

    /** One connection, which follows failovers. */
    record ClientPort(EponaAdmin admin) implements LeaderConnection {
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
