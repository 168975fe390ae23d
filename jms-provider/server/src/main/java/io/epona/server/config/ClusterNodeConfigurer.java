package io.epona.server.config;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterMember;
import io.epona.cluster.ClusterSettings;
import io.epona.cluster.NetworkSettings;
import io.epona.cluster.PreferredLeaders;
import io.epona.cluster.net.InterNodeTls;
import io.epona.files.FileStatus;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Starts a cluster node from a configuration. */
public final class ClusterNodeConfigurer {
    private static final String DNS_TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_DNS_TTL = "networkaddress.cache.negative.ttl";
    private static final String DNS_TTL_S = "2";
    private static final String JDK_NEGATIVE_DNS_TTL_S = "10";

    private ClusterNodeConfigurer() {}

    /**
     * Shortens the JVM's DNS cache, unless the operator has configured it: a restarted container has a new address, and
     * no name for a while. Takes effect only before the first lookup in this JVM.
     */
    public static void shortenDnsCache() {
        if (Security.getProperty(DNS_TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(DNS_TTL, DNS_TTL_S);
        }
        if (JDK_NEGATIVE_DNS_TTL_S.equals(Security.getProperty(NEGATIVE_DNS_TTL))) {
            Security.setProperty(NEGATIVE_DNS_TTL, DNS_TTL_S);
        }
    }

    /**
     * Starts a node, which serves clients whenever it is the leader.
     *
     * @param builder the builder of its broker, created from the same configuration
     * @param onServing called with the broker each time the node starts serving
     * @throws IllegalArgumentException if the cluster settings are invalid
     * @throws IllegalStateException if this JVM cannot run a node
     */
    public static BrokerNode start(
            ServerConfiguration configuration, BrokerBuilder builder, Consumer<EponaBroker> onServing) {
        ClusterSettings cluster = settings(configuration);
        AeronAgreement agreement = new AeronAgreement(cluster, new ClusterSettingHashes(configuration));
        agreement.reportConfiguredMembers(() -> membersInFile(configuration));
        rereadableFile(configuration).map(ConfigFileCheck::new).ifPresent(builder::reloadCheck);
        return BrokerNode.start(builder.reloadCheck(agreement::reloadError), agreement, onServing);
    }

    /**
     * Returns a node's settings.
     *
     * @throws IllegalArgumentException if they are incomplete or invalid
     */
    public static ClusterSettings settings(ServerConfiguration configuration) {
        if (!configuration.has(ConfigKey.CLUSTER_NODE)) {
            throw new IllegalArgumentException("node number is missing, set cluster.node or --cluster-node: members="
                    + configuration.text(ConfigKey.CLUSTER_MEMBERS));
        } else if (configuration.flag(ConfigKey.MEMORY)) {
            throw new IllegalArgumentException("a cluster node requires a data directory: memory=true");
        }
        return new ClusterSettings(
                configuration.integer(ConfigKey.CLUSTER_NODE),
                ClusterSettings.members(configuration.text(ConfigKey.CLUSTER_MEMBERS)),
                Path.of(configuration.text(ConfigKey.DATA))
                        .toAbsolutePath()
                        .normalize()
                        .resolve("cluster"),
                configuration.number(ConfigKey.CLUSTER_LOG_LENGTH),
                configuration.integer(ConfigKey.CLUSTER_TIMEOUT_MS),
                network(configuration),
                PreferredLeaders.parse(
                        configuration.text(ConfigKey.CLUSTER_PREFERRED_LEADERS),
                        configuration.integer(ConfigKey.CLUSTER_HANDOVER_DELAY_MS)));
    }

    /** A pipe, such as standard input, cannot be read again. */
    private static Optional<Path> rereadableFile(ServerConfiguration configuration) {
        return configuration.file().filter(file -> {
            try {
                return FileStatus.isRegularFile(file);
            } catch (IOException _) {
                // Reading it reports the error.
                return true;
            }
        });
    }

    /** Reads the configuration file again. Empty if the next start would not take valid members from it. */
    private static Optional<List<ClusterMember>> membersInFile(ServerConfiguration configuration) {
        Optional<Path> file = rereadableFile(configuration);
        if (file.isEmpty() || configuration.isFromCommandLine(ConfigKey.CLUSTER_MEMBERS)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    ClusterSettings.members(ServerConfiguration.read(file.get()).text(ConfigKey.CLUSTER_MEMBERS)));
        } catch (ConfigException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the settings for traffic between nodes.
     *
     * @throws IllegalArgumentException if they are incomplete or invalid
     */
    public static NetworkSettings network(ServerConfiguration configuration) {
        TlsFiles tls = tlsFiles(configuration);
        NetworkSettings network = new NetworkSettings(
                configuration.integer(ConfigKey.CLUSTER_MTU),
                configuration.text(ConfigKey.CLUSTER_SOURCE_PORTS),
                tls.equals(new TlsFiles(null, null, null, null)) ? null : tls,
                configuration.flag(ConfigKey.CLUSTER_TLS_REQUIRED),
                configuration.text(ConfigKey.CLUSTER_BIND_ADDRESS));
        if (BrokerConfigurer.checksCredentials(configuration)) {
            network.requireTlsOrTrustedNetwork();
        }
        return network;
    }

    /** Empty if the nodes use no TLS, or this one's number is invalid. */
    static Optional<ReloadingSslContext> tlsContext(ServerConfiguration configuration) throws TlsException {
        if (!Stream.of(ConfigKey.CLUSTER_MEMBERS, ConfigKey.CLUSTER_NODE, ConfigKey.CLUSTER_TLS_CERTIFICATE)
                .allMatch(configuration::has)) {
            return Optional.empty();
        }
        List<ClusterMember> members = ClusterSettings.members(configuration.text(ConfigKey.CLUSTER_MEMBERS));
        int node = configuration.integer(ConfigKey.CLUSTER_NODE);
        return node < members.size()
                ? Optional.of(InterNodeTls.context(
                        tlsFiles(configuration), members.get(node).host()))
                : Optional.empty();
    }

    private static TlsFiles tlsFiles(ServerConfiguration configuration) {
        return new TlsFiles(
                BrokerConfigurer.path(configuration, ConfigKey.CLUSTER_TLS_CERTIFICATE),
                BrokerConfigurer.path(configuration, ConfigKey.CLUSTER_TLS_KEY),
                BrokerConfigurer.path(configuration, ConfigKey.CLUSTER_TLS_PASSWORD_FILE),
                BrokerConfigurer.path(configuration, ConfigKey.CLUSTER_TLS_TRUST));
    }
}
