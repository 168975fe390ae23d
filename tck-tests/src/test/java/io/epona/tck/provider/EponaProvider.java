package io.epona.tck.provider;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.testing.BrokerProcess;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnectionFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An embedded Epona broker, persistent and over TCP, under {@link ProductionConditions}. It has no known deviations
 * from the specification. On Java 17, the broker is a process.
 *
 * <p>{@code -Depona.placement=0,1} starts two shards, and partitions all queues and topics over them;
 * {@code -Depona.placement=1} places them whole on the second. Clients have the URI of the second.
 */
final class EponaProvider implements Provider {
    private static final String PLACEMENT = System.getProperty("epona.placement", "");

    private final List<Runnable> stops = new ArrayList<>();
    private String uri;
    /** Shared, as in an application, since a factory derives the keys from its password only once. */
    private ConnectionFactory shared;

    EponaProvider() {}

    @Override
    public void start(Path directory) throws Exception {
        uri = startBroker(directory.resolve("0"));
        if (!PLACEMENT.isEmpty()) {
            List<Integer> shards =
                    Stream.of(PLACEMENT.split(",")).map(Integer::valueOf).toList();
            try (EponaAdmin admin = EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD)) {
                uri = startBroker(directory.resolve("1"));
                admin.shards().add(uri, MoveOptions.DEFAULT);
                admin.shards().move("queue://#", shards, false, MoveOptions.DEFAULT);
                admin.shards().move("topic://#", shards, false, MoveOptions.DEFAULT);
            }
        }
        shared = factory(uri);
    }

    private String startBroker(Path directory) throws Exception {
        if (BrokerProcess.isRequired()) {
            BrokerProcess process = BrokerProcess.start(
                    "--data=" + directory,
                    "--port=0",
                    "--users=" + ProductionConditions.usersFile(),
                    "--rights=" + ProductionConditions.permissionsFile());
            stops.add(process::close);
            return process.uri();
        }
        EponaBroker broker = EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .users(ProductionConditions.usersFile())
                .rights(ProductionConditions.permissionsFile())
                .budgets(Budgets.ofProcess().withHeap(ProductionConditions.HEAP_BUDGET))
                .start();
        stops.add(() -> {
            broker.close();
            broker.failure().ifPresent(failure -> {
                throw new AssertionError("broker failed", failure);
            });
        });
        return broker.uri();
    }

    private static EponaConnectionFactory factory(String address) {
        return new EponaConnectionFactory(address, Login.APPLICATION.user(), Login.PASSWORD);
    }

    @Override
    public ConnectionFactory connectionFactory() {
        return shared;
    }

    @Override
    public QueueConnectionFactory queueConnectionFactory() {
        return factory(uri);
    }

    @Override
    public TopicConnectionFactory topicConnectionFactory() {
        return factory(uri);
    }

    @Override
    public ConnectionFactory connectionFactoryWithClientId(String clientId) {
        return factory(uri + "?clientId=" + clientId);
    }

    @Override
    public Queue queue(String name) {
        return new EponaQueue(name);
    }

    @Override
    public Topic topic(String name) {
        return new EponaTopic(name);
    }

    @Override
    public Set<String> differences() {
        return Set.of();
    }

    @Override
    public void close() {
        assertAll(stops.stream().map(stop -> stop::run));
    }
}
