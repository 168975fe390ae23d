package io.epona.perf.provider;

import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Kafka in KRaft mode, with each node both broker and controller.
 *
 * @param nodes 1 or 3
 * @param isSynced whether each append is fsynced, which is not Kafka's default
 */
record KafkaBenchmarkPreset(int nodes, boolean isSynced) implements ProviderPreset {
    private static final String VERSION = "4.4.0";
    private static final MavenArtifactDownloader ARTIFACTS = new MavenArtifactDownloader(
            "kafka-" + VERSION, List.of("org.apache.kafka:kafka_2.13:" + VERSION, "org.slf4j:slf4j-simple:1.7.36"));
    /** Any 16 bytes in Base64. */
    private static final String CLUSTER_ID = "ZXBvbmEtcGVyZi1rYWZrYQ";
    /** The options of its start script. */
    private static final List<String> JVM = List.of(
            "-Xms1G",
            "-Xmx1G",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-XX:MaxInlineLevel=15",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");

    @Override
    public String name() {
        return "kafka" + (nodes > 1 ? "-cluster" : "") + (isSynced ? "" : "-nosync");
    }

    @Override
    public String description() {
        return "Kafka " + VERSION + (nodes > 1 ? ", " + nodes + " nodes" : "") + ": acks=all"
                + (isSynced ? ", log.flush.interval.messages=1" : ", no fsync")
                + "; its consumer only commits offsets, which is less work than acknowledging each message";
    }

    @Override
    public String durability() {
        return (isSynced ? "fsync" : "page cache") + (nodes > 1 ? " on all in-sync replicas, at least 2 of 3" : "");
    }

    @Override
    public int portCount() {
        return 2 * nodes;
    }

    @Override
    public String url(int port) {
        return "kafka://" + BrokerLaunchSpec.addresses(nodes, port, 1);
    }

    @Override
    public boolean isJms() {
        return false;
    }

    /** Properties are headers, and groups are keys. A transacted consumer commits its offsets after each batch. */
    @Override
    public List<String> unsupportedOptions(BenchmarkWorkload workload) {
        List<String> options = new ArrayList<>(workload.jmsOnlyOptions());
        options.removeAll(List.of("--properties", "--groups", "--batch"));
        if (workload.consuming().acknowledge() == Acknowledge.TRANSACTED) {
            options.remove("--ack");
        }
        if (workload.cutIntervalS() > 0) {
            options.add("--cut-every");
        }
        return options;
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return ARTIFACTS.files();
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.ofDriver(jars(), "io.epona.perf.driver.kafka.KafkaBenchmarkDriver", url);
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        Map<String, Object> settings = settings();
        List<List<String>> commands = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            Map<String, Object> all = new LinkedHashMap<>(settings);
            all.putAll(topology(node, port));
            all.put("log.dirs", directory.resolve("node" + node));
            Path file = directory.resolve("node" + node + ".properties");
            BrokerLaunchSpec.writeSettings(file, all);
            commands.add(BrokerLaunchSpec.peer(JVM, jars(), "kafka", file.toString(), CLUSTER_ID));
        }
        settings.put("jvm", JVM);
        return new BrokerLaunchSpec(commands.getFirst(), settings, commands.subList(1, nodes), "");
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new LinkedHashMap<>();
        if (isSynced) {
            settings.put("log.flush.interval.messages", 1);
        }
        settings.put("min.insync.replicas", nodes / 2 + 1);
        settings.put("offsets.topic.replication.factor", nodes);
        settings.put("offsets.topic.num.partitions", 1);
        settings.put("transaction.state.log.replication.factor", nodes);
        settings.put("transaction.state.log.min.isr", nodes / 2 + 1);
        settings.put("transaction.state.log.num.partitions", 1);
        // A transaction that begins while the previous one is being completed would wait for 20 ms.
        settings.put("add.partitions.to.txn.retry.backoff.ms", 1);
        // The operating system sizes the socket buffers, as it does Epona's. Kafka's defaults are 64 and 100 KiB.
        settings.put("socket.send.buffer.bytes", -1);
        settings.put("socket.receive.buffer.bytes", -1);
        settings.put("replica.socket.receive.buffer.bytes", -1);
        // A follower that fetches several batches at once also fsyncs them at once.
        settings.put("replica.fetch.max.bytes", 8 << 20);
        settings.put("auto.create.topics.enable", false);
        // A deleted topic's files must not be removed during the next measurement.
        settings.put("log.segment.delete.delay.ms", 1);
        settings.put("log.initial.task.delay.ms", 1);
        return settings;
    }

    /** The client ports come first, then those of the controllers. */
    private Map<String, Object> topology(int node, int port) {
        String voters = IntStream.range(0, nodes)
                .mapToObj(each -> each + "@127.0.0.1:" + (port + nodes + each))
                .collect(Collectors.joining(","));
        return Map.of(
                "node.id",
                node,
                "process.roles",
                "broker,controller",
                "listeners",
                "PLAINTEXT://127.0.0.1:" + (port + node) + ",CONTROLLER://127.0.0.1:" + (port + nodes + node),
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.voters",
                voters);
    }
}
