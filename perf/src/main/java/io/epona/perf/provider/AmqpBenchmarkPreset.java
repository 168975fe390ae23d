package io.epona.perf.provider;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Another preset's broker, reached over AMQP 1.0 with Qpid JMS.
 *
 * @param broker a single Epona broker, an Artemis with an AMQP acceptor, or a single RabbitMQ
 */
record AmqpBenchmarkPreset(String name, ProviderPreset broker) implements ProviderPreset {
    private static final String CLIENT_VERSION = "2.10.0";
    private static final MavenArtifactDownloader ARTIFACTS = new MavenArtifactDownloader(
            "qpid-jms-" + CLIENT_VERSION,
            List.of("org.apache.qpid:qpid-jms-client:" + CLIENT_VERSION, "org.slf4j:slf4j-nop:2.0.17"));

    @Override
    public String description() {
        return "AMQP 1.0 through Qpid JMS " + CLIENT_VERSION + " to " + broker.description();
    }

    @Override
    public String durability() {
        return broker.durability();
    }

    @Override
    public boolean isJms() {
        return broker.isJms();
    }

    @Override
    public ProviderPreset with(Map<String, String> settings) throws ProviderException {
        return new AmqpBenchmarkPreset(name, broker.with(settings));
    }

    @Override
    public ProviderPreset withJvmOption(String option) throws ProviderException {
        return new AmqpBenchmarkPreset(name, broker.withJvmOption(option));
    }

    @Override
    public ProviderPreset withCheckout(Path checkout) throws ProviderException {
        return new AmqpBenchmarkPreset(name, broker.withCheckout(checkout));
    }

    @Override
    public ProviderPreset withRabbitMq(Path program) {
        return new AmqpBenchmarkPreset(name, broker.withRabbitMq(program));
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return ARTIFACTS.files();
    }

    @Override
    public String url(int port) {
        return "amqp://127.0.0.1:" + port;
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        if (broker instanceof RabbitMqQuorumBenchmarkPreset) {
            List<Path> both = new ArrayList<>(jars());
            both.addAll(broker.jars());
            return ConnectionFactorySpec.ofDriver(both, "io.epona.perf.driver.rabbitmq.RabbitMqAmqpDriver", url);
        }
        return ConnectionFactorySpec.of(jars(), "org.apache.qpid.jms.JmsConnectionFactory", url);
    }

    /** The first is for AMQP. Epona's own protocol has the next. */
    @Override
    public int portCount() {
        return broker.portCount() + 1;
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        return broker instanceof EponaBenchmarkPreset
                ? broker.with(Map.of("amqp.port", Integer.toString(port))).launch(directory, port + 1)
                : broker.launch(directory, port);
    }
}
