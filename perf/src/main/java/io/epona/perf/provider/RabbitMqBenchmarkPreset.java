package io.epona.perf.provider;

import java.nio.file.Path;
import java.util.List;

/** RabbitMQ through its JMS client. The broker is not a Java program and must be started manually. */
final class RabbitMqBenchmarkPreset implements ProviderPreset {
    static final String VERSION = "3.5.0";

    private static final MavenArtifactDownloader ARTIFACTS = new MavenArtifactDownloader(
            "rabbitmq-jms-" + VERSION,
            List.of("com.rabbitmq.jms:rabbitmq-jms:" + VERSION, "org.slf4j:slf4j-nop:1.7.36"));

    private static final int DEFAULT_PORT = 5672;

    @Override
    public String name() {
        return "rabbitmq";
    }

    @Override
    public String description() {
        return "RabbitMQ through its JMS client " + VERSION + ": needs a running broker (apt install"
                + " rabbitmq-server); its JMS sends do not wait for the disk";
    }

    @Override
    public String durability() {
        return "nothing: sends are not confirmed";
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return ARTIFACTS.files();
    }

    @Override
    public String url(int port) {
        return "amqp://guest:guest@127.0.0.1:" + (port == 0 ? DEFAULT_PORT : port);
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return ConnectionFactorySpec.of(jars(), "com.rabbitmq.jms.admin.RMQConnectionFactory", url);
    }

    @Override
    public boolean isStartable() {
        return false;
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException {
        throw new ProviderException("the harness cannot start this broker; pass the URL of a running one: provider="
                + name() + " url=" + url(0));
    }
}
