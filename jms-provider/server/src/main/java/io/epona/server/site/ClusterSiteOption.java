package io.epona.server.site;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.protocol.EponaUri;
import io.epona.protocol.report.ClusterMemberRow;
import io.epona.protocol.report.MembershipRow;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;

/** Lets a cluster command reach the leader of a standby, which has no client port. */
public final class ClusterSiteOption {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    @Option(
            names = "--site",
            paramLabel = "HOST:PORT[,...]",
            description =
                    "Reach the leader at these site ports, as a standby requires. The TLS options of --url apply.")
    private String addresses;

    /** The client of the site, which is kept so that the password is asked for only once. */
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

    /** The addresses in {@code --site}. They are available only after the first request. */
    public List<EponaUri.Host> hosts() {
        return site.endpoint().addresses();
    }

    /**
     * Whether the addresses in {@code --site} lead to more than one site. It asks each separately, which blocks for
     * about two seconds, and can be called only after the first request.
     */
    public boolean reachesSeveralSites() {
        List<CompletableFuture<Optional<List<String>>>> calls = hosts().stream()
                .map(host -> CompletableFuture.supplyAsync(
                        () -> membersAt(host), task -> new Thread(task, "epona-site-probe").start()))
                .toList();
        List<List<String>> found =
                calls.stream().flatMap(call -> call.join().stream()).toList();
        return found.stream().anyMatch(members -> Collections.disjoint(members, found.getFirst()));
    }

    /**
     * The cluster members that the node at an address reports, of which a single broker has none. The result is absent
     * if the node is a follower or is down.
     */
    private Optional<List<String>> membersAt(EponaUri.Host host) {
        SiteEndpoint all = site.endpoint();
        SiteEndpoint one = new SiteEndpoint(List.of(host), all.tls(), all.mechanism(), all.user(), all.password());
        try {
            List<ClusterMemberRow> rows = new SiteAdmin(one, PROBE_TIMEOUT).cluster();
            return Optional.of(rows.stream().map(ClusterMemberRow::address).toList());
        } catch (IOException | RequestRejectedException _) {
            return Optional.empty();
        }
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
