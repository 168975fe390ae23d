package io.epona.server.config;

import io.epona.protocol.Protocol;
import java.util.Arrays;
import java.util.Optional;

/** The keys of a broker's configuration, apart from those of single destinations: {@link DestinationKey}. */
public enum ConfigKey {
    /** Address. */
    HOST("host", "127.0.0.1", ValueRule.text(), "the host name or address to listen on"),
    /** Port. */
    PORT("port", "" + Protocol.DEFAULT_PORT, ValueRule.number(0, 65_535, ""), "the port to listen on; 0: any free one"),
    /** Address for monitoring. */
    HTTP_HOST(
            "http.host",
            "127.0.0.1",
            ValueRule.text(),
            "the address of the HTTP port; for other machines it takes `users` and `tls.certificate`"),
    /** Port for monitoring. */
    HTTP_PORT(
            "http.port",
            "" + (Protocol.DEFAULT_PORT + 1),
            ValueRule.number(-1, 65_535, ""),
            "the port for [monitoring](monitoring.md); 0: any free one; -1: none. If nothing is said and it is taken,"
                    + " another one"),
    /** Directory. */
    DATA("data", "epona-data", ValueRule.path(), "the data directory, made if it is not there"),
    /** Without a directory. */
    MEMORY(
            "memory",
            "false",
            ValueRule.flag(),
            "whether everything is kept in memory alone, and `data` does not count"),
    /** Level. */
    DURABILITY(
            "durability",
            "fsync",
            ValueRule.oneOf("fsync", "os", "memory"),
            "what a send, commit or acknowledgement waits for, unless a message asks otherwise"),
    /** Users. */
    USERS("users", "", ValueRule.path(), "the file of users, see [users](users.md); without one everybody is served"),
    /** Rights. */
    RIGHTS(
            "rights",
            "",
            ValueRule.path(),
            "the file that says which role may do what where, see [rights](rights.md); "
                    + "without one every user may send and receive everywhere"),
    /** Clients without a user. */
    ANONYMOUS(
            "anonymous",
            "",
            ValueRule.flag(),
            "whether a broker with `users` also serves clients without one; it does not if nothing is said. "
                    + "Without `users`, `true` says that everybody is meant to be served, also from other machines"),
    /** Audit log. */
    AUDIT(
            "audit",
            "",
            ValueRule.path(),
            "the file for the audit log, see [rights](rights.md#audit-log); without one it goes to standard error with"
                    + " the other log"),
    /** Certificate. */
    TLS_CERTIFICATE(
            "tls.certificate",
            "",
            ValueRule.path(),
            "the file of the broker's certificate; with one it speaks [TLS](tls.md#broker)"),
    /** Key. */
    TLS_KEY("tls.key", "", ValueRule.path(), "the file of its private key, if that is not in `tls.certificate`"),
    /** Password of keys and stores. */
    TLS_PASSWORD_FILE(
            "tls.passwordFile", "", ValueRule.path(), "the file whose first line opens encrypted keys and stores"),
    /** Port for TLS. */
    TLS_PORT(
            "tls.port",
            "",
            ValueRule.number(0, 65_535, ""),
            "a port for TLS, while `port` goes on without; if nothing is said, `port` speaks TLS only"),
    /** Certificates of clients. */
    TLS_CLIENT_CERTIFICATES(
            "tls.clientCertificates",
            "none",
            ValueRule.oneOf("none", "optional", "required"),
            "whether clients show [certificates](tls.md#client-certificates)"),
    /** Authorities of clients. */
    TLS_TRUST("tls.trust", "", ValueRule.path(), "the file of the authorities that may issue them"),
    /** Grace. */
    RESUME_GRACE_MS(
            "resumeGraceMs",
            "5000",
            ValueRule.number(0, 3_600_000, "ms"),
            "how long what a lost connection holds is kept for it"),
    /** Connections. */
    MAX_CONNECTIONS(
            "limits.connections", "10000", ValueRule.number(1, 1_000_000, ""), "how many clients are served at a time"),
    /** Heap budget. */
    MAX_HEAP(
            "limits.heap",
            "0",
            ValueRule.number(0, 1L << 50, "bytes"),
            "of heap for backlogs, destinations and clients, beyond which producers are rejected, see"
                    + " [sizing](sizing.md); 0: half of the heap"),
    /** Memory. */
    MAX_MEMORY(
            "limits.memory",
            "0",
            ValueRule.number(0, 1L << 50, "bytes"),
            "of messages that are in memory only, beyond which they spill to the journal; 0: a quarter of the heap"),
    /** Transaction. */
    MAX_TRANSACTION(
            "limits.transaction",
            "0",
            ValueRule.number(0, 1L << 50, "bytes"),
            "of the messages of one transaction in memory; more goes to the journal; 0: 1 MiB"),
    /** Producer window. */
    PRODUCER_WINDOW(
            "limits.producerWindow",
            "2097152",
            ValueRule.number(65_536, 1L << 30, "bytes"),
            "that a session may send before the broker has dealt with them"),
    /** Branches. */
    TRANSACTION_TIMEOUT_MS(
            "transactions.timeoutMs",
            "300000",
            ValueRule.number(1, 31_536_000_000L, "ms"),
            "how long a branch of a distributed transaction may take until it is prepared, if its client asks for"
                    + " nothing else"),
    /** Outcomes of branches. */
    OUTCOME_RETENTION_MS(
            "transactions.outcomeRetentionMs",
            "3600000",
            ValueRule.number(1, 31_536_000_000L, "ms"),
            "how long it is known how a branch ended, to be asked again, "
                    + "and what clients had sent that were lost (the latter for two minutes at least)"),
    /** Segments. */
    SEGMENT_LENGTH(
            "journal.segmentLength",
            "67108864",
            ValueRule.multiple(65_536, 1L << 30, 4_096, "bytes"),
            "length of the journal's files made from now on"),
    /** Spare segments. */
    SPARE_SEGMENTS(
            "journal.spareSegments",
            "2",
            ValueRule.number(0, 64, ""),
            "how many dropped files are kept to be written over, which is quicker than to make new ones"),
    /** Scrub. */
    SCRUB_RATE(
            "journal.scrubRate",
            "4194304",
            ValueRule.number(0, 1L << 30, "bytes"),
            "per second that the daily [scrub](integrity.md#scrub) reads at most; 0: no scrub"),
    /** Saturation. */
    SATURATION_LENGTH(
            "journal.saturationLength",
            "33554432",
            ValueRule.number(65_536, 1L << 30, "bytes"),
            "that may wait for the disk before producers have to wait"),
    /** Cluster. */
    CLUSTER_MEMBERS(
            "cluster.members",
            "",
            ValueRule.text(),
            "the nodes of a [cluster](cluster.md), such as `host0:7670,host1:7670,host2:7670`; without them the broker"
                    + " is alone"),
    /** Node. */
    CLUSTER_NODE(
            "cluster.node",
            "",
            ValueRule.number(0, 6, ""),
            "which of these this node is, from 0 on; usually on the command line"),
    /** Common log. */
    CLUSTER_LOG_LENGTH(
            "cluster.logLength",
            "4294967296",
            ValueRule.number(67_108_864, 1L << 50, "bytes"),
            "of the Raft log that each node keeps at most; a node that has missed more than half of it may have to resync"),
    /** Silence of the leader. */
    CLUSTER_TIMEOUT_MS(
            "cluster.heartbeatTimeoutMs",
            "1000",
            ValueRule.number(300, 60_000, "ms"),
            "the election timeout: so long followers wait for a heartbeat of the leader"),
    /** Frame length. */
    CLUSTER_MTU(
            "cluster.mtu",
            "0",
            ValueRule.multiple(0, 8_192, 32, "bytes"),
            "of the largest frame between nodes, fixed when the cluster is created; 0: 1408, or 8192 on loopback"),
    /** Source ports. */
    CLUSTER_SOURCE_PORTS(
            "cluster.sourcePorts",
            "",
            ValueRule.text(),
            "a range of at least 32 UDP ports from which a node sends, such as `7680-7711`; without it the system chooses"),
    /** Certificate of the node. */
    CLUSTER_TLS_CERTIFICATE(
            "cluster.tls.certificate",
            "",
            ValueRule.path(),
            "the file of the node's certificate; with one, traffic between nodes is [encrypted](cluster.md#encryption)"),
    /** Key of the node. */
    CLUSTER_TLS_KEY(
            "cluster.tls.key",
            "",
            ValueRule.path(),
            "the file of its private key, if that is not in `cluster.tls.certificate`"),
    /** Password of the node's keys and stores. */
    CLUSTER_TLS_PASSWORD_FILE(
            "cluster.tls.passwordFile",
            "",
            ValueRule.path(),
            "the file whose first line opens its encrypted keys and stores"),
    /** Authorities of nodes. */
    CLUSTER_TLS_TRUST(
            "cluster.tls.trust",
            "",
            ValueRule.path(),
            "the file of the authorities that issue the nodes' certificates"),
    /** Migration to TLS. */
    CLUSTER_TLS_REQUIRED(
            "cluster.tls.required",
            "true",
            ValueRule.flag(),
            "whether a node with a certificate rejects unencrypted traffic; `false` while a cluster is switched over"),
    /** Creation on first use. */
    AUTO_CREATE(
            "destinations.autoCreate",
            "true",
            ValueRule.flag(),
            "whether a destination that is used and does not exist is created");

    private final String key;
    private final String defaultText;
    private final ValueRule rule;
    private final String meaning;

    ConfigKey(String key, String defaultText, ValueRule rule, String meaning) {
        this.key = key;
        this.defaultText = defaultText;
        this.rule = rule;
        this.meaning = meaning;
    }

    /** Its name in the file. */
    public String key() {
        return key;
    }

    /** The value where the file has none; empty for no value. */
    String defaultText() {
        return defaultText;
    }

    ValueRule rule() {
        return rule;
    }

    /** The row of the manual's table. */
    public String row() {
        String shown = defaultText.isEmpty() ? "none" : "`" + defaultText + "`";
        return "| `" + key + "` | " + shown + " | " + rule.allowed() + " | " + rule.unit() + " | " + meaning + " |";
    }

    static Optional<ConfigKey> named(String key) {
        return Arrays.stream(values()).filter(each -> each.key.equals(key)).findFirst();
    }
}
