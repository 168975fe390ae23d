package io.epona.server.site;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.protocol.report.MembershipRow;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Lets a cluster command reach the leader of a standby, which has no client port. */
public final class ClusterSiteOption {
    @Option(
            names = "--site",
            paramLabel = "HOST:PORT[,...]",
            description =
                    "Reach the leader at these site ports, as a standby requires. The TLS options of --url apply.")
    private String addresses;

    /** Kept, so that a password is asked for once. */
    private SiteAdmin site;

    public boolean isGiven() {
        return addresses != null;
    }

    /** Reads the leader's view. Blocks. */
    public ClusterView read(BrokerLoginOptions login) throws CommandFailedException, IOException {
        return ClusterReportReader.of(call(login, SiteAdmin::cluster))
                .orElseThrow(
                        () -> new CommandFailedException(CliExitCode.FAILED, "broker is not part of a cluster", null));
    }

    /** See {@link SiteAdmin#membership}. */
    public Optional<MembershipRow> membership(BrokerLoginOptions login) throws CommandFailedException, IOException {
        return call(login, SiteAdmin::membership);
    }

    /** See {@link SiteAdmin#changeMembers}. */
    public void changeMembers(BrokerLoginOptions login, long version, String target)
            throws CommandFailedException, IOException {
        call(login, admin -> {
            admin.changeMembers(version, target);
            return null;
        });
    }

    private interface Request<R> {
        R send(SiteAdmin admin) throws IOException, RequestRejectedException;
    }

    private <R> R call(BrokerLoginOptions login, Request<R> request) throws CommandFailedException, IOException {
        if (site == null) {
            site = SiteOptions.of(addresses).one(login);
        }
        try {
            return request.send(site);
        } catch (RequestRejectedException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
    }
}
