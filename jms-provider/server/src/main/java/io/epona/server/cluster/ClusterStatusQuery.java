package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;

/** Gets the leader's view of its cluster for a command. */
final class ClusterStatusQuery {
    private ClusterStatusQuery() {}

    /** Opens a connection for this request only. */
    static ClusterView read(AdminCommandOptions options) throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connectWithoutRouting()) {
            return read(admin);
        }
    }

    static ClusterView read(EponaAdmin admin) throws CommandFailedException, JMSException {
        return ClusterReportReader.read(admin)
                .orElseThrow(() -> new CommandFailedException(
                        CliExitCode.FAILED,
                        "broker is not part of a cluster, or its release is too old to report on one",
                        null));
    }
}
