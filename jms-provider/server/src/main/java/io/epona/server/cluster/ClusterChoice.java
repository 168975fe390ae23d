package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.protocol.report.MembershipRow;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.site.ClusterSiteOption;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/**
 * Checks that the leader that responds is that of the cluster which a command means. An application's URL lists both
 * sites, and maybe several shards, and leads to whichever of them responds first. A mixin of every cluster command that
 * asks a leader.
 */
final class ClusterChoice {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Configuration file of a node. The command fails if another cluster than its own responds.")
    private Path configFile;

    /** The members of the chosen cluster, and those that are to join. */
    private final Set<String> members = new LinkedHashSet<>();

    /**
     * Connects to the leader. The caller closes the connection.
     *
     * @param named the present or future entries of {@code cluster.members} that the command's arguments have
     */
    LeaderConnection open(AdminCommandOptions options, ClusterSiteOption site, List<String> named)
            throws CommandFailedException, JMSException, IOException {
        LeaderConnection leader = LeaderConnection.open(options, site);
        try {
            confirm(leader, named);
            return leader;
        } catch (CommandFailedException | JMSException | IOException e) {
            try (leader) {
                throw e;
            }
        }
    }

    /** The check of {@link #open}, for a command that connects by itself. */
    void confirm(LeaderConnection leader, List<String> named) throws CommandFailedException, JMSException, IOException {
        members.addAll(addresses(leader.view()));
        if (configFile != null) {
            requireConfigured();
            return;
        } else if (leader.hosts().size() <= 1) {
            return;
        }
        Optional<MembershipRow> change = leader.membership();
        if (change.isPresent()) {
            members.addAll(MemberChangeSession.addresses(change.get().target()));
        }
        Set<String> machines = new LinkedHashSet<>(members);
        machines.addAll(named);
        if (Collections.disjoint(members, named) && leader.mayReachAnotherCluster(machines)) {
            throw usage("addresses may be those of several clusters; list only one cluster's nodes in --url, or a"
                    + " standby's in --site, or name the cluster with --config: responding="
                    + String.join(",", members));
        }
    }

    private void requireConfigured() throws CommandFailedException {
        String configured = configuration().text(ConfigKey.CLUSTER_MEMBERS);
        if (Collections.disjoint(members, MemberChangeSession.addresses(configured))) {
            throw usage("another cluster responds; list this one's nodes in --url, or a standby's in --site:"
                    + " cluster.members=" + configured + " responding=" + String.join(",", members));
        }
    }

    /** Rejects a configuration file that is another node's. */
    void requireNode(int node) throws CommandFailedException {
        if (configFile == null) {
            return;
        }
        ServerConfiguration configuration = configuration();
        if (configuration.has(ConfigKey.CLUSTER_NODE) && configuration.integer(ConfigKey.CLUSTER_NODE) != node) {
            throw usage("configuration file is that of another node: node=" + node + " cluster.node="
                    + configuration.integer(ConfigKey.CLUSTER_NODE) + " file=" + configFile);
        }
    }

    private ServerConfiguration configuration() throws CommandFailedException {
        try {
            ServerConfiguration configuration = ServerConfiguration.read(configFile);
            if (!configuration.has(ConfigKey.CLUSTER_MEMBERS)) {
                throw usage("cluster.members is not set: file=" + configFile);
            }
            return configuration;
        } catch (ConfigException e) {
            throw new CommandFailedException(CliExitCode.USAGE, e.getMessage(), e);
        }
    }

    /** Whether a later response is still of the chosen cluster. A connection follows a switchover to the other site. */
    boolean isChosen(ClusterView view) {
        return !Collections.disjoint(members, addresses(view));
    }

    /** Returns the view if it {@link #isChosen}. */
    ClusterView requireChosen(ClusterView view) throws CommandFailedException {
        requireChosen(addresses(view));
        return view;
    }

    void requireChosen(List<String> responding) throws CommandFailedException {
        if (Collections.disjoint(members, responding)) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "another cluster has taken over the connection: responding=" + String.join(",", responding),
                    null);
        }
    }

    private static List<String> addresses(ClusterView view) {
        return view.members().stream().map(ClusterView.Member::address).toList();
    }

    private static CommandFailedException usage(String message) {
        return new CommandFailedException(CliExitCode.USAGE, message, null);
    }
}
