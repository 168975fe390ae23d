package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.MembershipRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.util.Optional;

/** Gets the leader's view of its cluster for a command. */
final class ClusterStatusQuery {
    private ClusterStatusQuery() {}

    /** Empty for a single broker. */
    static Optional<MembershipRow> membership(EponaAdmin admin) throws JMSException {
        return BrokerReports.list(admin, ReportType.MEMBERSHIP, "").stream().findFirst();
    }

    static ClusterView read(EponaAdmin admin) throws CommandFailedException, JMSException {
        return ClusterReportReader.read(admin)
                .orElseThrow(
                        () -> new CommandFailedException(CliExitCode.FAILED, "broker is not part of a cluster", null));
    }
}
