package io.epona.server.config;

import io.epona.broker.settings.SiteEndpoint;
import io.epona.protocol.Protocol;
import io.epona.protocol.gateway.IdleTimeouts;
import java.util.Arrays;
import java.util.Optional;

/** The keys of a broker's configuration. Per-destination keys are in {@link DestinationConfigKey}. */
public enum ConfigKey {
    /** Name. */
    NAME(
            "name",
            "",
            ConfigValueRule.text(),
            "the name that the [console](../operations/console.md) shows; if unset, the host name"),
    /** Address. */
    HOST("host", "127.0.0.1", ConfigValueRule.text(), "host name or address to listen on"),
    /** Port. */
    PORT("port", "" + Protocol.DEFAULT_PORT, ConfigValueRule.number(0, 65_535, ""), "client port; 0: any free port"),
    /** Port of the AMQP gateway. */
    AMQP_PORT(
            "amqp.port",
            "",
            ConfigValueRule.number(0, 65_535, ""),
            "port for AMQP 1.0 clients, usually 5672; 0: any free port; if unset, AMQP is off"),
    /** Port of the STOMP gateway. */
    STOMP_PORT(
            "stomp.port",
            "",
            ConfigValueRule.number(0, 65_535, ""),
            "port for STOMP clients over TCP and WebSocket, usually 61613; 0: any free port; if unset, STOMP is off"),
    /** Origins of WebSocket clients. */
    STOMP_ORIGINS(
            "stomp.origins",
            "",
            ConfigValueRule.text(),
            "comma-separated origins of the web pages that may open a WebSocket, such as `https://shop.example.com`; `*`: all; if unset, only pages of the same host"),
    /** Idle timeout of AMQP clients. */
    AMQP_IDLE_TIMEOUT_MS(
            "amqp.idleTimeoutMs",
            "",
            ConfigValueRule.number(0, IdleTimeouts.MAX_MS, "ms"),
            "how long an AMQP client may be [silent](../guide/amqp.md#idle-clients); 0: no limit; if unset, 60 s for clients that ask for heartbeats, and no limit for others"),
    /** Effect of an acknowledgement timeout on an AMQP client. */
    AMQP_DETACH_ON_ACK_TIMEOUT(
            "amqp.detachOnAckTimeout",
            "false",
            ConfigValueRule.flag(),
            "at an acknowledgement timeout, detach only the AMQP consumer's link instead of closing its connection"),
    /** Idle timeout of STOMP clients. */
    STOMP_IDLE_TIMEOUT_MS(
            "stomp.idleTimeoutMs",
            "",
            ConfigValueRule.number(0, IdleTimeouts.MAX_MS, "ms"),
            "how long a STOMP client may be [silent](../guide/stomp.md#idle-clients), but at least three of its heartbeat intervals; 0: no limit; if unset, no limit for clients without heartbeats"),
    /** TCP keepalive of both gateways. */
    GATEWAY_KEEP_ALIVE_MS(
            "gateways.keepAliveMs",
            "60000",
            ConfigValueRule.number(IdleTimeouts.MIN_KEEP_ALIVE_MS, IdleTimeouts.MAX_MS, "ms"),
            "TCP keepalive: how long the host of an AMQP or STOMP client may not respond"),
    /** Address for monitoring. */
    HTTP_HOST(
            "http.host",
            "127.0.0.1",
            ConfigValueRule.text(),
            "address of the HTTP port; a non-loopback address requires `users` and `tls.certificate`"),
    /** Port for monitoring. */
    HTTP_PORT(
            "http.port",
            "" + (Protocol.DEFAULT_PORT + 1),
            ConfigValueRule.number(-1, 65_535, ""),
            "HTTP port for [monitoring](../operations/monitoring.md) and the console; 0: any free port; -1: disabled. If"
                    + " unset and in use, any free port"),
    /** Address of the probe port. */
    PROBE_HOST("probe.host", "127.0.0.1", ConfigValueRule.text(), "address of the probe port"),
    /** Probe port. */
    PROBE_PORT(
            "probe.port",
            "",
            ConfigValueRule.number(0, 65_535, ""),
            "separate plaintext [port for health probes](../operations/monitoring.md#the-probe-port), without console and API; 0: any free port"),
    /** Metrics on the probe port. */
    PROBE_METRICS(
            "probe.metrics",
            "false",
            ConfigValueRule.flag(),
            "also serve `/metrics` on the probe port, without authentication"),
    /** The base of relative paths. */
    BASE_DIRECTORY(
            "baseDirectory",
            "",
            ConfigValueRule.path(),
            "directory against which relative paths in the file and in variables are resolved;"
                    + " `.` is the directory of the file; if unset, the working directory"),
    /** Directory. */
    DATA(
            "data",
            "epona-data",
            ConfigValueRule.path(),
            "data directory, [created](../operations/installation.md#a-new-journal) if missing"),
    /** In-memory mode. */
    MEMORY("memory", "false", ConfigValueRule.flag(), "keep everything in memory and ignore `data`"),
    /** Default durability level. */
    DURABILITY(
            "durability",
            "fsync",
            ConfigValueRule.oneOf("fsync", "os", "memory"),
            "default [durability level](../guide/tuning.md#durability-levels) of sends, commits and acknowledgements"),
    /** Users. */
    USERS(
            "users",
            "",
            ConfigValueRule.path(),
            "[users file](../operations/authentication.md), which enables authentication; without it, all clients are accepted"),
    /** Permissions file. */
    RIGHTS(
            "rights",
            "",
            ConfigValueRule.path(),
            "[permissions file](../operations/permissions.md); without it, every user may send to and receive from any destination"),
    /** Quota file. */
    QUOTAS(
            "quotas",
            "",
            ConfigValueRule.path(),
            "[quota file](../operations/quotas.md), which limits each user's connections, consumers, destinations and send rate"),
    /** Clients without a user. */
    ANONYMOUS(
            "anonymous",
            "",
            ConfigValueRule.flag(),
            "also accept anonymous clients when `users` is set; off by default. Without `users`, `true`"
                    + " confirms that open remote access is intended, which the container image requires"),
    /** Verified senders. */
    VERIFY_SENDER(
            "verifySender",
            "false",
            ConfigValueRule.flag(),
            "set the `JMSXUserID` of every message to the [authenticated user](../operations/permissions.md#verified-sender), and reject a forged one; requires `users`"),
    /** Audit log. */
    AUDIT(
            "audit",
            "",
            ConfigValueRule.path(),
            "[audit log](../operations/permissions.md#audit-log) file; by default, standard error"),
    /** LDAP servers. */
    LDAP_URL(DirectoryKeys.LDAP_URL),
    /** Trusted CAs for LDAP servers. */
    LDAP_TRUST(DirectoryKeys.LDAP_TRUST),
    /** Service account. */
    LDAP_BIND_DN(DirectoryKeys.LDAP_BIND_DN),
    /** Password of the service account. */
    LDAP_BIND_PASSWORD_FILE(DirectoryKeys.LDAP_BIND_PASSWORD_FILE),
    /** Subtree of users. */
    LDAP_USER_BASE(DirectoryKeys.LDAP_USER_BASE),
    /** Login name. */
    LDAP_USER_ATTRIBUTE(DirectoryKeys.LDAP_USER_ATTRIBUTE),
    /** Qualifiers of login names. */
    LDAP_DOMAIN_NAMES(DirectoryKeys.LDAP_DOMAIN_NAMES),
    /** Restricts the users that may log in. */
    LDAP_USER_FILTER(DirectoryKeys.LDAP_USER_FILTER),
    /** Subtree of groups. */
    LDAP_GROUP_BASE(DirectoryKeys.LDAP_GROUP_BASE),
    /** Membership. */
    LDAP_GROUP_FILTER(DirectoryKeys.LDAP_GROUP_FILTER),
    /** Token issuer. */
    OIDC_ISSUER(DirectoryKeys.OIDC_ISSUER),
    /** Audience of tokens. */
    OIDC_AUDIENCE(DirectoryKeys.OIDC_AUDIENCE),
    /** Trusted CAs for the issuer. */
    OIDC_TRUST(DirectoryKeys.OIDC_TRUST),
    /** Login name in a token. */
    OIDC_USER_CLAIM(DirectoryKeys.OIDC_USER_CLAIM),
    /** Groups in a token. */
    OIDC_GROUPS_CLAIM(DirectoryKeys.OIDC_GROUPS_CLAIM),
    /** Whether ID tokens may log in. */
    OIDC_ACCEPT_ID_TOKENS(DirectoryKeys.OIDC_ACCEPT_ID_TOKENS),
    /** Roles of groups. */
    DIRECTORY_ROLES(DirectoryKeys.DIRECTORY_ROLES),
    /** Cache of LDAP logins. */
    DIRECTORY_CACHE_MS(DirectoryKeys.DIRECTORY_CACHE_MS),
    /** Timeout of lookups. */
    DIRECTORY_TIMEOUT_MS(DirectoryKeys.DIRECTORY_TIMEOUT_MS),
    /** Certificate. */
    TLS_CERTIFICATE(
            "tls.certificate",
            "",
            ConfigValueRule.path(),
            "the broker's certificate file, which enables [TLS](../operations/tls.md#broker)"),
    /** Key. */
    TLS_KEY("tls.key", "", ConfigValueRule.path(), "private key file, if the key is not in `tls.certificate`"),
    /** Password of keys and stores. */
    TLS_PASSWORD_FILE(
            "tls.passwordFile",
            "",
            ConfigValueRule.path(),
            "file whose first line is the password of encrypted keys and keystores"),
    /** Port for TLS. */
    TLS_PORT(
            "tls.port",
            "",
            ConfigValueRule.number(0, 65_535, ""),
            "separate TLS port, which leaves `port` plaintext; if unset, `port` serves TLS only"),
    /** Certificates of clients. */
    TLS_CLIENT_CERTIFICATES(
            "tls.clientCertificates",
            "none",
            ConfigValueRule.oneOf("none", "optional", "required"),
            "whether clients present [certificates](../operations/tls.md#client-certificates) (mutual TLS)"),
    /** Certificates of HTTPS clients. */
    HTTP_CLIENT_CERTIFICATES(
            "http.clientCertificates",
            "none",
            ConfigValueRule.oneOf("none", "optional", "required"),
            "whether HTTPS clients present [certificates](../operations/tls.md#client-certificates-for-https)"),
    /** Trusted CAs for client certificates. */
    TLS_TRUST("tls.trust", "", ConfigValueRule.path(), "truststore: the CAs that may issue client certificates"),
    /** Serve only as a shard. */
    SHARD_REQUIRED(
            "shardRequired",
            "false",
            ConfigValueRule.flag(),
            "reject sends, consumers, browsers and XA recovery until the broker is a shard, also after it has [lost its data](../operations/shard-runbooks.md#when-a-shard-has-lost-its-data)"),
    /** User of the supervisor. */
    SHARDS_USER(
            "shards.user",
            "",
            ConfigValueRule.text(),
            "the user as whom a shard's [supervisor](../operations/shards.md#supervisors) logs in to all shards"),
    /** Password of the supervisor. */
    SHARDS_PASSWORD_FILE(
            "shards.passwordFile",
            "",
            ConfigValueRule.path(),
            "file whose first line is the password of `shards.user`"),
    /** Trusted CAs for the shards. */
    SHARDS_TLS_TRUST(
            "shards.tls.trust",
            "",
            ConfigValueRule.path(),
            "truststore: the CAs that may issue the shards' certificates, instead of the JDK's"),
    /** Certificate of the supervisor. */
    SHARDS_TLS_CERTIFICATE(
            "shards.tls.certificate", "", ConfigValueRule.path(), "the supervisor's client certificate file"),
    /** Key of the supervisor. */
    SHARDS_TLS_KEY(
            "shards.tls.key",
            "",
            ConfigValueRule.path(),
            "private key file, if the key is not in `shards.tls.certificate`"),
    /** Password of the supervisor's keys and stores. */
    SHARDS_TLS_PASSWORD_FILE(
            "shards.tls.passwordFile",
            "",
            ConfigValueRule.path(),
            "file whose first line is the password of the supervisor's encrypted keys and keystores"),
    /** Resume grace period. */
    RESUME_GRACE_MS(
            "resumeGraceMs",
            "5000",
            ConfigValueRule.number(0, 3_600_000, "ms"),
            "grace period for which a disconnected client's unacknowledged messages stay reserved"),
    /** Busy polling. */
    BUSY_POLL_US(
            "busyPollUs",
            "0",
            ConfigValueRule.number(0, Protocol.MAX_BUSY_POLL_US, ""),
            "microseconds of [busy polling](connection-uri.md#busy-polling) after each event, which trades a core for latency"),
    /** Connections. */
    MAX_CONNECTIONS(
            "limits.connections",
            "10000",
            ConfigValueRule.number(1, 1_000_000, ""),
            "maximum number of JMS connections, and separately of AMQP and STOMP connections together"),
    /** Heap budget. */
    MAX_HEAP(
            "limits.heap",
            "0",
            ConfigValueRule.number(0, 1L << 50, "bytes"),
            "[heap budget](../operations/sizing.md) for backlogs, destinations and clients, beyond which producers are"
                    + " rejected; 0: half of the heap"),
    /** Queue cache. */
    QUEUE_CACHE(
            "limits.queueCache",
            "0",
            ConfigValueRule.number(0, 1L << 50, "bytes"),
            "heap for queue entries, beyond which they are [paged to disk](../operations/sizing.md#backlog); 0: an eighth of"
                    + " the heap budget; the whole budget or more: no paging"),
    /** Memory. */
    MAX_MEMORY(
            "limits.memory",
            "0",
            ConfigValueRule.number(0, 1L << 50, "bytes"),
            "total size of in-memory messages, beyond which they spill to the journal; 0: a quarter of the heap"),
    /** Transaction. */
    MAX_TRANSACTION(
            "limits.transaction",
            "0",
            ConfigValueRule.number(0, 1L << 50, "bytes"),
            "in-memory size of one transaction, beyond which it spills to the journal; 0: 1 MiB"),
    /** Message size. */
    MAX_MESSAGE_SIZE(
            "limits.messageSize",
            "16777216",
            ConfigValueRule.number(65_536, Protocol.HIGHEST_MESSAGE_LIMIT, "bytes"),
            "maximum size of a message; a higher value than the default [needs more memory](../guide/tuning.md#large-messages)"),
    /** Producer window. */
    PRODUCER_WINDOW(
            "limits.producerWindow",
            "2097152",
            ConfigValueRule.number(65_536, 1L << 30, "bytes"),
            "flow-control window: how much a session may send before the broker has processed it"),
    /** XA transaction timeout. */
    TRANSACTION_TIMEOUT_MS(
            "transactions.timeoutMs",
            "300000",
            ConfigValueRule.number(1, 31_536_000_000L, "ms"),
            "default XA transaction timeout, from start to prepare"),
    /** Retention of XA outcomes. */
    OUTCOME_RETENTION_MS(
            "transactions.outcomeRetentionMs",
            "3600000",
            ConfigValueRule.number(1, 31_536_000_000L, "ms"),
            "how long XA outcomes are retained, and the deduplication state of disconnected producers (the"
                    + " latter for at least two minutes)"),
    /** Segments. */
    SEGMENT_LENGTH(
            "journal.segmentLength",
            "67108864",
            ConfigValueRule.multiple(65_536, 1L << 30, 4_096, "bytes"),
            "size of new journal segments"),
    /** Spare segments. */
    SPARE_SEGMENTS(
            "journal.spareSegments",
            "2",
            ConfigValueRule.number(0, 64, ""),
            "number of dropped segments kept for recycling, which is faster than creating files"),
    /** Scrub. */
    SCRUB_RATE(
            "journal.scrubRate",
            "4194304",
            ConfigValueRule.number(0, 1L << 30, "bytes"),
            "maximum read rate per second of the daily [scrub](../operations/journal-tools.md#scrub); 0: disabled"),
    /** Compaction. */
    COMPACTION_FACTOR(
            "journal.compactionFactor",
            "5",
            ConfigValueRule.number(2, 100, ""),
            "the multiple of its live data to which the journal may [grow](resource-limits.md#compaction-and-startup) on a disk"
                    + " with ample room"),
    /** Sorting. */
    SORT_DELAY_MS(
            "journal.sortDelayMs",
            "2000",
            ConfigValueRule.number(0, 86_400_000, "ms"),
            "how long a scattered backlog must stand before it is [sorted](resource-limits.md#sorting-a-backlog); 0: never"),
    /** Saturation. */
    SATURATION_LENGTH(
            "journal.saturationLength",
            "33554432",
            ConfigValueRule.number(65_536, 1L << 30, "bytes"),
            "amount of data waiting for the disk at which producers are blocked"),
    /** Cluster members. */
    CLUSTER_MEMBERS(
            "cluster.members",
            "",
            ConfigValueRule.text(),
            "the [cluster](../operations/cluster.md) nodes, such as `host0:7670,host1:7670,host2:7670`; if unset, the broker"
                    + " is standalone"),
    /** Node. */
    CLUSTER_NODE(
            "cluster.node",
            "",
            ConfigValueRule.number(0, 6, ""),
            "this node's zero-based index in `cluster.members`; usually given on the command line"),
    /** Raft log size. */
    CLUSTER_LOG_LENGTH(
            "cluster.logLength",
            "4294967296",
            ConfigValueRule.number(67_108_864, 1L << 50, "bytes"),
            "maximum size of each node's Raft log; a node that falls behind by more than half of it may have to"
                    + " resync"),
    /** Election timeout. */
    CLUSTER_TIMEOUT_MS(
            "cluster.heartbeatTimeoutMs",
            "1000",
            ConfigValueRule.number(300, 60_000, "ms"),
            "election timeout: how long followers wait for a heartbeat from the leader"),
    /** Preferred leaders. */
    CLUSTER_PREFERRED_LEADERS(
            "cluster.preferredLeaders",
            "",
            ConfigValueRule.text(),
            "the nodes that [should lead](../operations/cluster.md#preferred-leaders), such as `0,1`; if unset, any"),
    /** Handover delay. */
    CLUSTER_HANDOVER_DELAY_MS(
            "cluster.handoverDelayMs",
            "30000",
            ConfigValueRule.number(1_000, 3_600_000, "ms"),
            "how long the cluster must be stable before the leader hands over to a preferred one"),
    /** Frame length. */
    CLUSTER_MTU(
            "cluster.mtu",
            "0",
            ConfigValueRule.multiple(0, 8_192, 32, "bytes"),
            "maximum frame size between nodes, at least 512, fixed when the cluster is created; 0: 1408, or up to"
                    + " 65408 on loopback"),
    /** Bind address. */
    CLUSTER_BIND_ADDRESS(
            "cluster.bindAddress",
            "",
            ConfigValueRule.text(),
            "host name or address of the node's cluster ports; if unset, it [follows from the member name](../operations/cluster.md#bind-address)"),
    /** Source ports. */
    CLUSTER_SOURCE_PORTS(
            "cluster.sourcePorts",
            "",
            ConfigValueRule.text(),
            "range of at least 32 UDP source ports, such as `7680-7711`; if unset, ephemeral ports"),
    /** Certificate of the node. */
    CLUSTER_TLS_CERTIFICATE(
            "cluster.tls.certificate",
            "",
            ConfigValueRule.path(),
            "the node's certificate file, which enables [encryption](../operations/cluster.md#encryption) between nodes"),
    /** Key of the node. */
    CLUSTER_TLS_KEY(
            "cluster.tls.key",
            "",
            ConfigValueRule.path(),
            "private key file, if the key is not in `cluster.tls.certificate`"),
    /** Password of the node's keys and stores. */
    CLUSTER_TLS_PASSWORD_FILE(
            "cluster.tls.passwordFile",
            "",
            ConfigValueRule.path(),
            "file whose first line is the password of the node's encrypted keys and keystores"),
    /** Trusted CAs for node certificates. */
    CLUSTER_TLS_TRUST(
            "cluster.tls.trust", "", ConfigValueRule.path(), "truststore: the CAs that issue node certificates"),
    /** Trust in the network between nodes. */
    CLUSTER_TLS_REQUIRED(
            "cluster.tls.required",
            "true",
            ConfigValueRule.flag(),
            "`false` declares the network between the nodes [trusted](../operations/cluster.md#encryption): a node with"
                    + " users then needs no certificate, and one with a certificate also accepts unencrypted traffic"),
    /** Other site. */
    SITE_PARTNER(
            "site.partner",
            "",
            ConfigValueRule.text(),
            "the site ports of the other site's nodes, such as `host0:7666,host1:7666`, which enables a [standby site](../operations/standby.md)"),
    /** Site port. */
    SITE_PORT(
            "site.port",
            "" + SiteEndpoint.DEFAULT_PORT,
            ConfigValueRule.number(1, 65_535, ""),
            "port for the other site and for `epona site`, on `host`"),
    /** First role. */
    SITE_STANDBY(
            "site.standby",
            "false",
            ConfigValueRule.flag(),
            "seed an empty data directory from the other site; afterwards the journal records the role"),
    /** User of the site link. */
    SITE_USER("site.user", "", ConfigValueRule.text(), "the user as whom this site logs in to the other"),
    /** Password of the site link. */
    SITE_PASSWORD_FILE(
            "site.passwordFile", "", ConfigValueRule.path(), "file whose first line is the password of `site.user`"),
    /** Trusted CAs for the other site. */
    SITE_TLS_TRUST(
            "site.tls.trust",
            "",
            ConfigValueRule.path(),
            "truststore: the CAs that may issue the other site's certificates, instead of the JDK's"),
    /** Certificate of the site link. */
    SITE_TLS_CERTIFICATE("site.tls.certificate", "", ConfigValueRule.path(), "this site's client certificate file"),
    /** Key of the site link. */
    SITE_TLS_KEY(
            "site.tls.key",
            "",
            ConfigValueRule.path(),
            "private key file, if the key is not in `site.tls.certificate`"),
    /** Password of the site link's keys and stores. */
    SITE_TLS_PASSWORD_FILE(
            "site.tls.passwordFile",
            "",
            ConfigValueRule.path(),
            "file whose first line is the password of the site link's encrypted keys and keystores"),
    /** Lag limit. */
    SITE_MAX_LAG(
            "site.maxLag",
            "8589934592",
            ConfigValueRule.number(1, 1L << 50, "bytes"),
            "how much log the primary keeps for a standby that is behind, before it cuts it off"),
    /** History of a standby. */
    SITE_HISTORY_MS(
            "site.historyMs",
            "0",
            ConfigValueRule.number(0, 31_536_000_000L, "ms"),
            "how long a standby keeps the log that the primary has dropped, to [restore a point in time](../operations/site-emergency.md#restoring-a-point-in-time)"),
    /** Creation on first use. */
    AUTO_CREATE("destinations.autoCreate", "true", ConfigValueRule.flag(), "create queues and topics on first use"),
    /** Accepted because generated files have it. */
    INHERIT("destinations.inherit", "", ConfigValueRule.alwaysTrue("patterns always inherit"), "has no effect");

    private final ConfigKeyDefinition definition;

    ConfigKey(String key, String defaultText, ConfigValueRule rule, String meaning) {
        this(new ConfigKeyDefinition(key, defaultText, rule, meaning));
    }

    ConfigKey(ConfigKeyDefinition definition) {
        this.definition = definition;
    }

    /** Returns the key's name in the configuration file. */
    public String key() {
        return definition.key();
    }

    /** Returns the default value, or an empty string if there is none. */
    public String defaultText() {
        return definition.defaultText();
    }

    /** Whether the key belongs to directory logins. */
    boolean isForDirectory() {
        return key().startsWith("ldap.") || key().startsWith("oidc.") || key().startsWith("directory.");
    }

    boolean isForSite() {
        return key().startsWith("site.");
    }

    ConfigValueRule rule() {
        return definition.rule();
    }

    /** Returns the key's row for the table in the manual. */
    public String row() {
        return definition.row();
    }

    static Optional<ConfigKey> named(String key) {
        return Arrays.stream(values()).filter(each -> each.key().equals(key)).findFirst();
    }
}
