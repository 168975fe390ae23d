package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One RocketMQ broker with synchronous flush, and its name server. */
final class RocketMqBenchmarkPreset implements ProviderPreset {
    private static final String VERSION = "5.5.0";
    private static final MavenArtifactDownloader ARTIFACTS = new MavenArtifactDownloader(
            "rocketmq-" + VERSION,
            Stream.of("broker", "namesrv", "client")
                    .map(part -> "org.apache.rocketmq:rocketmq-" + part + ":" + VERSION)
                    .toList());
    /** After the name server's port. The broker also listens two ports below its own. */
    private static final int BROKER_PORT_OFFSET = 3;
    /** Its start script's collector, with a heap of 2 GiB instead of 8. */
    private static final List<String> JVM = List.of(
            "-Xms2G",
            "-Xmx2G",
            "-XX:+UseG1GC",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
            "-Drmq.logback.configurationFile=io/epona/perf/rocketmq-logback.xml");

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public String description() {
        return "RocketMQ " + VERSION
                + ": SYNC_FLUSH, batched asynchronous sends; its consumer only commits offsets, which is less work than acknowledging each message";
    }

    @Override
    public int portCount() {
        return BROKER_PORT_OFFSET + 1;
    }

    @Override
    public String url(int port) {
        return "rocketmq://127.0.0.1:" + port;
    }

    @Override
    public boolean isJms() {
        return false;
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return ARTIFACTS.files();
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.ofDriver(jars(), "io.epona.perf.driver.rocketmq.RocketMqBenchmarkDriver", url);
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        Path nameServer = directory.resolve("namesrv.properties");
        BrokerLaunchSpec.writeSettings(nameServer, Map.of("bindAddress", "127.0.0.1", "listenPort", port));
        Map<String, Object> settings = settings();
        Map<String, Object> all = new LinkedHashMap<>(settings);
        List.of("bindAddress", "brokerIP1", "brokerIP2").forEach(key -> all.put(key, "127.0.0.1"));
        all.put("brokerName", "perf");
        all.put("listenPort", port + BROKER_PORT_OFFSET);
        all.put("namesrvAddr", "127.0.0.1:" + port);
        Path broker = directory.resolve("broker.properties");
        BrokerLaunchSpec.writeSettings(broker, all);
        List<String> options = new ArrayList<>(JVM);
        // All of its files are below the home directory, except the native libraries that it unpacks.
        List.of("user.home", "rocketmq.home.dir", "java.io.tmpdir")
                .forEach(key -> options.add("-D" + key + "=" + directory));
        settings.put("jvm", JVM);
        return new BrokerLaunchSpec(
                BrokerLaunchSpec.peer(options, jars(), "rocketmq", nameServer.toString(), broker.toString()), settings);
    }

    private static Map<String, Object> settings() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("flushDiskType", "SYNC_FLUSH");
        // Several threads would reorder a producer's asynchronous sends. The one thread does not wait for the flush.
        settings.put("sendMessageThreadPoolNums", 1);
        // Queue sends under load, as the other brokers do, instead of rejecting them after 200 ms.
        settings.put("brokerFastFailureEnable", false);
        // Let a pull return as much as a fetch of Kafka's does, instead of 32 messages.
        settings.put("maxTransferCountOnMessageInMemory", 1_024);
        settings.put("maxTransferBytesOnMessageInMemory", 1 << 20);
        settings.put("timerWheelEnable", false);
        return settings;
    }
}
