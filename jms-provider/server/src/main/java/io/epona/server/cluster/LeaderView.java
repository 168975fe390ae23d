package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.monitor.ClusterRows;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import jakarta.jms.JMSException;
import java.io.IOException;

/** Gets the leader's view of its cluster for a command. */
final class LeaderView {
    private LeaderView() {}

    /** Opens a connection for this request only. */
    static ClusterView read(AdminOptions options) throws CommandException, JMSException, IOException {
        try (EponaAdmin admin = options.connect()) {
            return read(admin);
        }
    }

    static ClusterView read(EponaAdmin admin) throws CommandException, JMSException {
        return ClusterRows.read(admin)
                .orElseThrow(() -> new CommandException(
                        ExitCode.FAILED,
                        "broker is not part of a cluster, or its release is too old to report on one",
                        null));
    }
}
