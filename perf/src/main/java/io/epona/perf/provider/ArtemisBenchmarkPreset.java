package io.epona.perf.provider;

import io.epona.perf.machine.HardwareLimitsBenchmark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** ActiveMQ Artemis with the settings that {@code artemis create} generates, and tuned variants. */
final class ArtemisBenchmarkPreset implements ProviderPreset {
    /** Without a confirmation window, the client confirms asynchronous sends before the broker responds. */
    private static final String CONFIRMATION_WINDOW = "confirmationWindowSize=10485760";

    private static final String CLUSTER_OPTIONS = "?ha=true&reconnectAttempts=-1&" + CONFIRMATION_WINDOW;

    /** The log code with which a backup reports that it is in sync with the primary. */
    private static final String IN_SYNC = "AMQ221024";

    private static final String VERSION = "2.58.0";

    /** The options that {@code artemis create} writes to artemis.profile. */
    private static final List<String> JVM = List.of(
            "-XX:AutoBoxCacheMax=20000",
            "-XX:+UseG1GC",
            "-XX:+UseStringDeduplication",
            "-Xms512M",
            "-Xmx2G",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-Dorg.slf4j.simpleLogger.log.org.apache.activemq.artemis.core.server=info");

    /** The options of the AMQP acceptor that {@code artemis create} writes. */
    private static final String AMQP_ACCEPTOR =
            "AMQP;amqpCredits=1000;amqpLowCredits=300;amqpMinLargeMessageSize=102400;amqpDuplicateDetection=true";

    private static final long CALIBRATION_MS = 300;
    private static final int BLOCK_LENGTH = 4096;
    private static final double MEDIAN = 50;

    private final Variant variant;
    private final List<String> jvmOptions;

    /** The journal configuration. */
    enum Variant {
        /** The generated defaults: NIO, with a buffer timeout calibrated to the disk. */
        CREATED("artemis", "NIO", "1"),
        /** NIO with an immediate buffer flush; the fastest variant on the reference machine. */
        BEST("artemis-best", "NIO", "1"),
        /** The generated defaults where libaio is installed. */
        AIO("artemis-aio", "ASYNCIO", "4096"),
        /** libaio with an immediate buffer flush. */
        AIO_BEST("artemis-aio-best", "ASYNCIO", "4096"),
        /** As {@link #BEST}, with an acceptor for AMQP instead of its own protocol. */
        AMQP("artemis-amqp", "NIO", "1"),
        /** As {@link #BEST}, with synchronous replication to a backup. */
        REPLICATED("artemis-replicated", "NIO", "1");

        private final String label;
        private final String journal;
        private final String maxIo;

        Variant(String label, String journal, String maxIo) {
            this.label = label;
            this.journal = journal;
            this.maxIo = maxIo;
        }

        private boolean isImmediate() {
            return this == BEST || this == AIO_BEST || this == AMQP || this == REPLICATED;
        }
    }

    ArtemisBenchmarkPreset(Variant variant) {
        this(variant, JVM);
    }

    private ArtemisBenchmarkPreset(Variant variant, List<String> jvmOptions) {
        this.variant = variant;
        this.jvmOptions = jvmOptions;
    }

    @Override
    public ProviderPreset withJvmOption(String option) {
        List<String> all = new ArrayList<>(jvmOptions);
        all.add(option);
        return new ArtemisBenchmarkPreset(variant, all);
    }

    @Override
    public String name() {
        return variant.label;
    }

    @Override
    public String description() {
        String timeout =
                variant.isImmediate() ? "buffer timeout 1 µs" : "buffer timeout calibrated as by `artemis create`";
        return "ActiveMQ Artemis " + VERSION + " with generated settings: journal " + variant.journal + ", datasync, "
                + timeout + (isReplicated() ? ", with a replicating backup" : "");
    }

    @Override
    public String durability() {
        return isReplicated() ? "fsync on the primary; no fsync on the backup" : "fsync";
    }

    @Override
    public List<Path> jars() throws ProviderException {
        boolean isAmqp = variant == Variant.AMQP;
        return new MavenArtifactDownloader(
                        (isAmqp ? "artemis-amqp-" : "artemis-") + VERSION,
                        List.of(
                                "org.apache.artemis:artemis-jakarta-server:" + VERSION,
                                "org.apache.artemis:artemis-" + (isAmqp ? "amqp-protocol:" : "jakarta-client:")
                                        + VERSION,
                                "org.slf4j:slf4j-simple:2.0.17"))
                .files();
    }

    @Override
    public String url(int port) {
        return isReplicated()
                ? "(tcp://127.0.0.1:" + port + ",tcp://127.0.0.1:" + (port + 1) + ")" + CLUSTER_OPTIONS
                : "tcp://127.0.0.1:" + port;
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.of(
                jars(), "org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory", url);
    }

    /**
     * Only workloads with asynchronous sends get the window, since it slows down non-persistent and transacted ones.
     */
    @Override
    public Optional<String> asyncSendOption() {
        return isReplicated() ? Optional.empty() : Optional.of(CONFIRMATION_WINDOW);
    }

    @Override
    public Optional<String> proxyOption() {
        return Optional.of("useTopologyForLoadBalancing=false");
    }

    @Override
    public boolean usesAsyncIo() {
        return variant == Variant.AIO || variant == Variant.AIO_BEST;
    }

    @Override
    public String xaFactoryClass() {
        return "org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory";
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        long timeoutNs = variant.isImmediate() ? 1_000 : syncNs(directory);
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("journal-type", variant.journal);
        settings.put("journal-datasync", true);
        settings.put("journal-buffer-timeout", timeoutNs);
        settings.put("journal-max-io", variant.maxIo);
        settings.put("security-enabled", false);
        settings.put("jvm", jvmOptions);
        if (!isReplicated()) {
            return new BrokerLaunchSpec(command(directory, "broker", port, timeoutNs, ""), settings);
        }
        settings.put("ha-policy", "replication");
        return new BrokerLaunchSpec(
                command(directory, "primary", port, timeoutNs, replication("primary", port, port + 1)),
                settings,
                List.of(command(directory, "backup", port + 1, timeoutNs, replication("backup", port + 1, port))),
                IN_SYNC);
    }

    private boolean isReplicated() {
        return variant == Variant.REPLICATED;
    }

    @Override
    public int portCount() {
        return isReplicated() ? 2 : 1;
    }

    private List<String> command(Path directory, String name, int port, long timeoutNs, String more)
            throws ProviderException, IOException {
        Path configuration = directory.resolve(name + ".xml");
        Files.writeString(configuration, configuration(directory.resolve(name), port, timeoutNs, more));
        return BrokerLaunchSpec.peer(jvmOptions, jars(), "artemis", configuration.toString());
    }

    /** The additional configuration of a replicated pair. */
    private static String replication(String role, int ownPort, int otherPort) {
        return String.join(
                "\n",
                "<connectors><connector name=\"own\">tcp://127.0.0.1:" + ownPort + "</connector>",
                "<connector name=\"other\">tcp://127.0.0.1:" + otherPort + "</connector></connectors>",
                "<cluster-user>perf</cluster-user><cluster-password>perf</cluster-password>",
                "<cluster-connections><cluster-connection name=\"perf\"><connector-ref>own</connector-ref>",
                "<message-load-balancing>OFF</message-load-balancing>",
                "<static-connectors><connector-ref>other</connector-ref></static-connectors>",
                "</cluster-connection></cluster-connections>",
                "<ha-policy><replication><" + role + "/></replication></ha-policy>");
    }

    /** Calibrates the timeout as {@code artemis create} does: the time to write and sync one block. */
    private static long syncNs(Path directory) throws IOException {
        return new HardwareLimitsBenchmark(directory, CALIBRATION_MS)
                .sync(BLOCK_LENGTH)
                .getValueAtPercentile(MEDIAN);
    }

    private String configuration(Path data, int port, long timeoutNs, String more) {
        return String.join(
                "\n",
                "<configuration xmlns=\"urn:activemq\"><core xmlns=\"urn:activemq:core\">",
                "<name>perf</name>",
                "<persistence-enabled>true</persistence-enabled>",
                "<security-enabled>false</security-enabled>",
                "<journal-type>" + variant.journal + "</journal-type>",
                "<paging-directory>" + data + "/paging</paging-directory>",
                "<bindings-directory>" + data + "/bindings</bindings-directory>",
                "<journal-directory>" + data + "/journal</journal-directory>",
                "<large-messages-directory>" + data + "/large-messages</large-messages-directory>",
                "<journal-datasync>true</journal-datasync>",
                "<journal-min-files>2</journal-min-files>",
                "<journal-pool-files>10</journal-pool-files>",
                "<journal-device-block-size>4096</journal-device-block-size>",
                "<journal-file-size>10M</journal-file-size>",
                "<journal-buffer-timeout>" + timeoutNs + "</journal-buffer-timeout>",
                "<journal-max-io>" + variant.maxIo + "</journal-max-io>",
                "<disk-scan-period>5000</disk-scan-period>",
                "<max-disk-usage>90</max-disk-usage>",
                "<page-sync-timeout>" + timeoutNs + "</page-sync-timeout>",
                "<global-max-messages>-1</global-max-messages>",
                "<acceptors><acceptor name=\"artemis\">tcp://127.0.0.1:" + port
                        + "?tcpSendBufferSize=1048576;tcpReceiveBufferSize=1048576;useEpoll=true;protocols="
                        + (variant == Variant.AMQP ? AMQP_ACCEPTOR : "CORE")
                        + "</acceptor></acceptors>",
                "<address-settings><address-setting match=\"#\">",
                "<dead-letter-address>DLQ</dead-letter-address>",
                "<expiry-address>ExpiryQueue</expiry-address>",
                "<redelivery-delay>0</redelivery-delay>",
                "<max-size-bytes>-1</max-size-bytes>",
                "<message-counter-history-day-limit>10</message-counter-history-day-limit>",
                "<address-full-policy>PAGE</address-full-policy>",
                "<auto-create-queues>true</auto-create-queues>",
                "<auto-create-addresses>true</auto-create-addresses>",
                "<auto-delete-queues>false</auto-delete-queues>",
                "<auto-delete-addresses>false</auto-delete-addresses>",
                "</address-setting></address-settings>",
                "<addresses>",
                "<address name=\"DLQ\"><anycast><queue name=\"DLQ\"/></anycast></address>",
                "<address name=\"ExpiryQueue\"><anycast><queue name=\"ExpiryQueue\"/></anycast></address>",
                "</addresses>",
                more,
                "</core></configuration>",
                "");
    }
}
