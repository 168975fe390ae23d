package io.epona.perf.provider;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** ActiveMQ Classic with KahaDB, which syncs each write as it does by default. */
final class ActiveMqClassicBenchmarkPreset implements ProviderPreset {
    static final String VERSION = "6.3.1";

    private static final MavenArtifactDownloader ARTIFACTS = new MavenArtifactDownloader(
            "classic-" + VERSION,
            List.of(
                    "org.apache.activemq:activemq-broker:" + VERSION,
                    "org.apache.activemq:activemq-client:" + VERSION,
                    "org.apache.activemq:activemq-kahadb-store:" + VERSION,
                    "org.slf4j:slf4j-simple:2.0.17"));

    /** The heap sizes from its start script. */
    private static final List<String> JVM =
            List.of("-Xms64M", "-Xmx1G", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");

    @Override
    public String name() {
        return "classic";
    }

    @Override
    public String description() {
        return "ActiveMQ Classic " + VERSION + ": KahaDB, enableJournalDiskSyncs, without JMX";
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return ARTIFACTS.files();
    }

    @Override
    public String url(int port) {
        return "tcp://127.0.0.1:" + port;
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.of(jars(), "org.apache.activemq.ActiveMQConnectionFactory", url);
    }

    @Override
    public String xaFactoryClass() {
        return "org.apache.activemq.ActiveMQXAConnectionFactory";
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException {
        String uri = "broker:(tcp://127.0.0.1:" + port + "?maximumConnections=1000)?brokerName=perf&persistent=true"
                + "&useJmx=false&dataDirectory=" + directory.resolve("data");
        return new BrokerLaunchSpec(
                BrokerLaunchSpec.peer(JVM, jars(), "classic", uri),
                Map.of("broker", uri, "store", "KahaDB", "jvm", JVM));
    }
}
