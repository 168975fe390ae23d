package io.epona.server.config;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.DirectorySettings;
import io.epona.protocol.Durability;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates a configuration into a {@link BrokerBuilder}. */
public final class BrokerConfigurer {
    private BrokerConfigurer() {}

    /**
     * Returns a builder that is ready to start the configured broker.
     *
     * @throws IllegalArgumentException if the settings are incomplete or invalid
     */
    public static BrokerBuilder builder(ServerConfiguration configuration) {
        // The image has chosen the address, and not the operator.
        if (configuration.isInImage() && isUnintentionallyOpen(configuration)) {
            throw new IllegalArgumentException("broker in the container image has no users: set them up with epona init"
                    + " or EPONA_USERS, or give everybody full access with EPONA_ANONYMOUS=true: host="
                    + configuration.text(ConfigKey.HOST));
        }
        return newBuilder(configuration);
    }

    private static BrokerBuilder newBuilder(ServerConfiguration configuration) {
        BrokerBuilder builder = EponaBroker.builder()
                .host(configuration.text(ConfigKey.HOST))
                .port(configuration.integer(ConfigKey.PORT))
                .durability(Durability.named(configuration.text(ConfigKey.DURABILITY))
                        .orElseThrow())
                .shardRequired(configuration.flag(ConfigKey.SHARD_REQUIRED))
                .resumeGraceMs(configuration.integer(ConfigKey.RESUME_GRACE_MS))
                .busyPollUs(configuration.integer(ConfigKey.BUSY_POLL_US))
                .limits(limits(configuration))
                .queueCache(configuration.number(ConfigKey.QUEUE_CACHE))
                .transactionTimeout(Duration.ofMillis(configuration.number(ConfigKey.TRANSACTION_TIMEOUT_MS)))
                .transactionOutcomeRetention(Duration.ofMillis(configuration.number(ConfigKey.OUTCOME_RETENTION_MS)))
                .destinations(configuration.destinations())
                .compactionFactor(configuration.integer(ConfigKey.COMPACTION_FACTOR))
                .sortDelay(Duration.ofMillis(configuration.number(ConfigKey.SORT_DELAY_MS)))
                .scrubRate(configuration.number(ConfigKey.SCRUB_RATE))
                .journal(journal -> journal.segmentLength(configuration.integer(ConfigKey.SEGMENT_LENGTH))
                        .spareSegments(configuration.integer(ConfigKey.SPARE_SEGMENTS))
                        .saturationLength(configuration.integer(ConfigKey.SATURATION_LENGTH)));
        if (configuration.flag(ConfigKey.MEMORY)) {
            builder.inMemory();
        } else {
            builder.dataDirectory(
                    Path.of(configuration.text(ConfigKey.DATA)).toAbsolutePath().normalize());
        }
        if (configuration.number(ConfigKey.MAX_HEAP) != 0) {
            builder.budgets(Budgets.ofProcess().withHeap(configuration.number(ConfigKey.MAX_HEAP)));
        }
        if (configuration.has(ConfigKey.USERS)) {
            builder.users(Path.of(configuration.text(ConfigKey.USERS)));
        }
        if (configuration.has(ConfigKey.RIGHTS)) {
            builder.rights(Path.of(configuration.text(ConfigKey.RIGHTS)));
        }
        if (configuration.has(ConfigKey.QUOTAS)) {
            builder.quotas(Path.of(configuration.text(ConfigKey.QUOTAS)));
        }
        if (configuration.has(ConfigKey.ANONYMOUS)) {
            builder.anonymous(configuration.flag(ConfigKey.ANONYMOUS));
        }
        builder.verifySender(configuration.flag(ConfigKey.VERIFY_SENDER));
        SupervisorConfigurer.check(configuration);
        SiteConfigurer.apply(configuration, builder);
        GatewayConfigurer.apply(configuration, builder);
        directories(configuration).ifPresent(builder::directoryLogins);
        Optional<ServerTls> tls = tls(configuration);
        if (tls.isPresent() && configuration.has(ConfigKey.TLS_PORT)) {
            builder.tls(tls.get(), configuration.integer(ConfigKey.TLS_PORT));
        } else {
            tls.ifPresent(builder::tls);
        }
        return builder;
    }

    /** Whether clients need a login or a certificate, at least for some permissions. */
    static boolean checksCredentials(ServerConfiguration configuration) {
        return configuration.has(ConfigKey.USERS)
                || clients(configuration, ConfigKey.TLS_CLIENT_CERTIFICATES) == ClientCertificates.REQUIRED
                        && !configuration.has(ConfigKey.TLS_PORT);
    }

    /** Whether everybody on the network has full access, and no setting says that this is intended. */
    public static boolean isUnintentionallyOpen(ServerConfiguration configuration) {
        if (checksCredentials(configuration) || configuration.has(ConfigKey.ANONYMOUS)) {
            return false;
        }
        InetSocketAddress address = new InetSocketAddress(configuration.text(ConfigKey.HOST), 0);
        return !address.isUnresolved() && !address.getAddress().isLoopbackAddress();
    }

    /**
     * Returns the settings of directory logins, or empty if there are none. Contacts no directory.
     *
     * @throws IllegalArgumentException if they are incomplete or invalid
     */
    public static Optional<DirectorySettings> directories(ServerConfiguration configuration) {
        for (ConfigKey key : ConfigKey.values()) {
            if (key.isForDirectory() && !configuration.text(key).equals(key.defaultText())) {
                return Optional.of(new DirectoryConfigurer(configuration).settings());
            }
        }
        return Optional.empty();
    }

    /** Returns the TLS settings of the messaging port, or empty if TLS is not configured. */
    public static Optional<ServerTls> tls(ServerConfiguration configuration) {
        return tls(configuration, ConfigKey.TLS_CLIENT_CERTIFICATES);
    }

    /** Returns the TLS settings of the HTTP port, or empty if TLS is not configured. */
    public static Optional<ServerTls> httpTls(ServerConfiguration configuration) {
        return tls(configuration, ConfigKey.HTTP_CLIENT_CERTIFICATES);
    }

    private static Optional<ServerTls> tls(ServerConfiguration configuration, ConfigKey clientsKey) {
        boolean isUnset = Stream.of(
                        ConfigKey.TLS_CERTIFICATE,
                        ConfigKey.TLS_KEY,
                        ConfigKey.TLS_PASSWORD_FILE,
                        ConfigKey.TLS_PORT,
                        ConfigKey.TLS_TRUST)
                .noneMatch(configuration::has);
        boolean needsTrust = clients(configuration, ConfigKey.TLS_CLIENT_CERTIFICATES) != ClientCertificates.NONE
                || clients(configuration, ConfigKey.HTTP_CLIENT_CERTIFICATES) != ClientCertificates.NONE;
        if (isUnset && !needsTrust) {
            return Optional.empty();
        }
        if (!configuration.has(ConfigKey.TLS_CERTIFICATE)) {
            throw new IllegalArgumentException(
                    "TLS needs a certificate: another tls.* key or http.clientCertificates is set, but tls.certificate is missing");
        } else if (needsTrust != configuration.has(ConfigKey.TLS_TRUST)) {
            throw new IllegalArgumentException(
                    "tls.trust lists the CAs of client certificates, and must be set together with"
                            + " tls.clientCertificates or http.clientCertificates: http.clientCertificates="
                            + configuration.text(ConfigKey.HTTP_CLIENT_CERTIFICATES) + " tls.clientCertificates="
                            + configuration.text(ConfigKey.TLS_CLIENT_CERTIFICATES) + " tls.trust="
                            + configuration.text(ConfigKey.TLS_TRUST));
        }
        ClientCertificates clients = clients(configuration, clientsKey);
        TlsFiles files = new TlsFiles(
                path(configuration, ConfigKey.TLS_CERTIFICATE),
                path(configuration, ConfigKey.TLS_KEY),
                path(configuration, ConfigKey.TLS_PASSWORD_FILE),
                clients == ClientCertificates.NONE ? null : path(configuration, ConfigKey.TLS_TRUST));
        return Optional.of(new ServerTls(files, clients));
    }

    private static ClientCertificates clients(ServerConfiguration configuration, ConfigKey key) {
        return ClientCertificates.valueOf(configuration.text(key).toUpperCase(Locale.ROOT));
    }

    /** Returns each configured certificate, reloaded by the rules of its port, by the key of its setting. */
    public static Map<String, ReloadingSslContext> certificates(ServerConfiguration configuration) {
        Map<String, ReloadingSslContext> contexts = new HashMap<>();
        try {
            Optional<ServerTls> tls = tls(configuration);
            if (tls.isPresent()) {
                contexts.put(ConfigKey.TLS_CERTIFICATE.key(), new ReloadingSslContext(tls.get()));
            }
            ClusterNodeConfigurer.tlsContext(configuration)
                    .ifPresent(context -> contexts.put(ConfigKey.CLUSTER_TLS_CERTIFICATE.key(), context));
        } catch (TlsException | IllegalArgumentException _) {
            // The port that uses the files reports the reason, and prevents the start.
        }
        return contexts;
    }

    static Path path(ServerConfiguration configuration, ConfigKey key) {
        return configuration.has(key) ? Path.of(configuration.text(key)) : null;
    }

    private static Limits limits(ServerConfiguration configuration) {
        long memory = configuration.number(ConfigKey.MAX_MEMORY);
        long limit = memory == 0 ? Limits.defaults().memory() : memory;
        return new Limits(
                limit,
                configuration.number(ConfigKey.PRODUCER_WINDOW),
                configuration.number(ConfigKey.MAX_TRANSACTION),
                configuration.integer(ConfigKey.MAX_CONNECTIONS),
                configuration.integer(ConfigKey.MAX_MESSAGE_SIZE));
    }
}
