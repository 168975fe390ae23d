package io.epona.server.config;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Supplies a hash of each setting that must be identical on all cluster nodes, so that they can detect configuration
 * drift. The users, permissions and quota files are hashed by content, which may change at any time. Confined to one
 * thread.
 */
final class ClusterSettingHashes implements Supplier<Map<String, Integer>> {
    /** Settings that may differ between nodes: addresses, paths, identity and certificates. */
    private static final Set<ConfigKey> PER_NODE = EnumSet.of(
            ConfigKey.NAME,
            ConfigKey.HOST,
            ConfigKey.PORT,
            ConfigKey.AMQP_PORT,
            ConfigKey.STOMP_PORT,
            ConfigKey.HTTP_HOST,
            ConfigKey.HTTP_PORT,
            ConfigKey.PROBE_HOST,
            ConfigKey.PROBE_PORT,
            ConfigKey.PROBE_METRICS,
            ConfigKey.BASE_DIRECTORY,
            ConfigKey.DATA,
            ConfigKey.AUDIT,
            ConfigKey.LDAP_URL,
            ConfigKey.LDAP_TRUST,
            ConfigKey.LDAP_BIND_PASSWORD_FILE,
            ConfigKey.OIDC_TRUST,
            ConfigKey.TLS_CERTIFICATE,
            ConfigKey.TLS_KEY,
            ConfigKey.TLS_TRUST,
            ConfigKey.SHARDS_USER,
            ConfigKey.SHARDS_PASSWORD_FILE,
            ConfigKey.SHARDS_TLS_TRUST,
            ConfigKey.SHARDS_TLS_CERTIFICATE,
            ConfigKey.SHARDS_TLS_KEY,
            ConfigKey.SHARDS_TLS_PASSWORD_FILE,
            ConfigKey.SITE_PORT,
            ConfigKey.SITE_STANDBY,
            ConfigKey.SITE_USER,
            ConfigKey.SITE_PASSWORD_FILE,
            ConfigKey.SITE_TLS_TRUST,
            ConfigKey.SITE_TLS_CERTIFICATE,
            ConfigKey.SITE_TLS_KEY,
            ConfigKey.SITE_TLS_PASSWORD_FILE,
            ConfigKey.CLUSTER_BIND_ADDRESS,
            ConfigKey.CLUSTER_SOURCE_PORTS,
            ConfigKey.CLUSTER_TLS_CERTIFICATE,
            ConfigKey.CLUSTER_TLS_KEY,
            ConfigKey.CLUSTER_TLS_PASSWORD_FILE,
            ConfigKey.CLUSTER_TLS_TRUST,
            ConfigKey.CLUSTER_TLS_REQUIRED,
            ConfigKey.CLUSTER_NODE,
            ConfigKey.CLUSTER_MEMBERS);

    private static final Set<ConfigKey> FILES = EnumSet.of(ConfigKey.USERS, ConfigKey.RIGHTS, ConfigKey.QUOTAS);

    /**
     * Older builds lack these. They are left out at their defaults, or every rolling upgrade would log a difference.
     */
    private static final Set<ConfigKey> ADDED = EnumSet.of(
            ConfigKey.STOMP_ORIGINS,
            ConfigKey.AMQP_IDLE_TIMEOUT_MS,
            ConfigKey.AMQP_DETACH_ON_ACK_TIMEOUT,
            ConfigKey.STOMP_IDLE_TIMEOUT_MS,
            ConfigKey.GATEWAY_KEEP_ALIVE_MS,
            ConfigKey.BUSY_POLL_US,
            ConfigKey.MAX_HEAP,
            ConfigKey.QUEUE_CACHE,
            ConfigKey.MAX_MESSAGE_SIZE,
            ConfigKey.SCRUB_RATE,
            ConfigKey.COMPACTION_FACTOR,
            ConfigKey.SORT_DELAY_MS,
            ConfigKey.INHERIT,
            ConfigKey.VERIFY_SENDER,
            ConfigKey.SHARD_REQUIRED,
            ConfigKey.HTTP_CLIENT_CERTIFICATES,
            ConfigKey.CLUSTER_PREFERRED_LEADERS,
            ConfigKey.CLUSTER_HANDOVER_DELAY_MS,
            ConfigKey.CLUSTER_MTU);

    /** Sites may also differ in their machines and networks, and in whether they are clusters. */
    private static final Set<ConfigKey> PER_SITE = EnumSet.of(
            ConfigKey.TLS_PASSWORD_FILE,
            ConfigKey.SHARD_REQUIRED,
            ConfigKey.RESUME_GRACE_MS,
            ConfigKey.BUSY_POLL_US,
            ConfigKey.MAX_HEAP,
            ConfigKey.QUEUE_CACHE,
            ConfigKey.MAX_MEMORY);

    private static final List<String> PER_SITE_PREFIXES = List.of("cluster.", "journal.", "site.");

    /** Their values may differ, but a site without one of them locks out the clients that use it. */
    private static final Set<ConfigKey> SERVICES = EnumSet.of(
            ConfigKey.AMQP_PORT,
            ConfigKey.STOMP_PORT,
            ConfigKey.TLS_PORT,
            ConfigKey.TLS_CERTIFICATE,
            ConfigKey.LDAP_URL);

    private final ServerConfiguration configuration;
    private final Map<String, Integer> fixed = new LinkedHashMap<>();
    private final Map<ConfigKey, Content> contents = new HashMap<>();

    private record Content(FileTime changed, long size, int hash, int meaningHash) {}

    ClusterSettingHashes(ServerConfiguration configuration) {
        this.configuration = configuration;
        for (ConfigKey key : ConfigKey.values()) {
            boolean isOmitted = (ADDED.contains(key) || key.isForDirectory() || key.isForSite())
                    && configuration.text(key).equals(key.defaultText());
            if (!PER_NODE.contains(key) && !FILES.contains(key) && !isOmitted) {
                fixed.put(key.key(), configuration.text(key).hashCode());
            }
        }
        destinationTexts(configuration).forEach((key, value) -> fixed.put(key, value.hashCode()));
    }

    /**
     * The hashes by which sites are compared. Defaults are left out, so that releases may differ in their keys. The
     * broker adds those of its users.
     */
    static Map<String, Integer> ofSite(ServerConfiguration configuration) {
        Map<String, Integer> hashes = new HashMap<>();
        for (ConfigKey key : ConfigKey.values()) {
            if (SERVICES.contains(key)) {
                hashes.put(key.key(), Boolean.hashCode(configuration.has(key)));
            } else if (isSameAtBothSites(key) && !configuration.text(key).equals(key.defaultText())) {
                hashes.put(key.key(), configuration.text(key).hashCode());
            }
        }
        // There may be thousands, and every message between the sites carries the hashes.
        String destinations = new TreeMap<>(destinationTexts(configuration)).toString();
        hashes.put("destinations", destinations.hashCode());
        return hashes;
    }

    /** Older builds hash the inherited values only with this key, and the same file must have the same hashes. */
    private static Map<String, String> destinationTexts(ServerConfiguration configuration) {
        return configuration.flag(ConfigKey.INHERIT)
                ? configuration.destinationTexts()
                : configuration.writtenDestinationTexts();
    }

    private static boolean isSameAtBothSites(ConfigKey key) {
        boolean isHashedByBroker = FILES.contains(key) || key == ConfigKey.ANONYMOUS || key == ConfigKey.VERIFY_SENDER;
        return !isHashedByBroker
                && !PER_NODE.contains(key)
                && !PER_SITE.contains(key)
                && PER_SITE_PREFIXES.stream().noneMatch(key.key()::startsWith);
    }

    @Override
    public Map<String, Integer> get() {
        Map<String, Integer> all = new LinkedHashMap<>(fixed);
        for (ConfigKey key : FILES) {
            if (configuration.has(key)) {
                all.put(key.key(), hash(key));
            }
            if (key != ConfigKey.QUOTAS && contents.containsKey(key)) {
                int meaningHash = contents.get(key).meaningHash();
                all.put(ClusterView.Fitness.meaningPrefix(key.key()) + meaningHash, 0);
            }
        }
        return all;
    }

    private int hash(ConfigKey key) {
        Path file = Path.of(configuration.text(key));
        Content known = contents.get(key);
        try {
            FileTime changed = Files.getLastModifiedTime(file);
            if (known == null || !known.changed().equals(changed) || known.size() != Files.size(file)) {
                // Files.readString rejects UTF-16. The text is not normalized, because older nodes hash it as it is.
                byte[] bytes = Files.readAllBytes(file);
                int textHash = new String(bytes, StandardCharsets.UTF_8).hashCode();
                known = new Content(changed, bytes.length, textHash, meaningHash(key, file));
                contents.put(key, known);
            }
        } catch (IOException _) {
            // The file is being replaced or is unreadable; the broker reports that separately.
            return known == null ? 0 : known.hash();
        }
        return known.hash();
    }

    /** Covers the users' names and roles, or the permission rules. */
    private static int meaningHash(ConfigKey key, Path file) throws IOException {
        try {
            List<User> users = key == ConfigKey.USERS ? UsersFile.read(file) : List.of();
            PermissionRules rules = key == ConfigKey.RIGHTS ? PermissionRules.read(file) : null;
            return Users.of(users, false, rules).accessHash();
        } catch (IllegalArgumentException _) {
            // The broker reports an invalid file separately.
            return 0;
        }
    }
}
