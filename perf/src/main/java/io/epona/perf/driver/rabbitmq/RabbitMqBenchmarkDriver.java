package io.epona.perf.driver.rabbitmq;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * RabbitMQ through its AMQP 0-9-1 client: quorum queues with a replica on every node, publisher confirms, and an
 * acknowledgement for each message. All clients connect to the first node, which therefore leads the queues.
 */
public final class RabbitMqBenchmarkDriver implements BenchmarkDriver {
    /** The same as Epona's default. */
    private static final int PREFETCH = 1_000;

    private static final int REQUEST_LIMIT_MS = 60_000;
    private static final Map<String, Object> EXPIRING = Map.of("x-expires", REQUEST_LIMIT_MS);

    private final List<Address> nodes;

    /** @param url {@code rabbitmq://host:port,…} with every node; the user is {@code guest} */
    public RabbitMqBenchmarkDriver(String url) {
        if (url.contains("?")) {
            throw new IllegalArgumentException("the RabbitMQ driver takes no options: url=" + url);
        }
        nodes = List.of(Address.parseAddresses(url.replaceFirst("^rabbitmq://", "")));
    }

    private static Connection connect(Address node) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout(REQUEST_LIMIT_MS);
        return factory.newConnection(List.of(node));
    }

    /**
     * Checks that every node sees a queue of the first, since nodes that failed to form a cluster accept clients too.
     */
    @Override
    public void checkReady() throws IOException, TimeoutException {
        try (Connection first = connect(nodes.getFirst())) {
            String queue = first.createChannel()
                    .queueDeclare("perf_ready", true, false, false, EXPIRING)
                    .getQueue();
            for (Address node : nodes.subList(1, nodes.size())) {
                try (Connection other = connect(node)) {
                    other.createChannel().queueDeclarePassive(queue);
                }
            }
        }
    }

    @Override
    public void createDestinations(MeasurementContext context) throws IOException, TimeoutException {
        Map<String, Object> quorum = Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", nodes.size());
        try (Connection connection = connect(nodes.getFirst())) {
            Channel channel = connection.createChannel();
            for (String queue : context.destinationNames()) {
                channel.queueDeclare(queue, true, false, false, quorum);
            }
        }
    }

    @Override
    public void deleteDestinations(MeasurementContext context) throws IOException, TimeoutException {
        try (Connection connection = connect(nodes.getFirst())) {
            Channel channel = connection.createChannel();
            for (String queue : context.destinationNames()) {
                channel.queueDelete(queue);
            }
        }
    }

    @Override
    public BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure)
            throws IOException, TimeoutException {
        return new RabbitMqBenchmarkProducer(openChannel(onFailure), context);
    }

    private Channel openChannel(Consumer<Exception> onFailure) throws IOException, TimeoutException {
        Channel channel = connect(nodes.getFirst()).createChannel();
        channel.addShutdownListener(signal -> {
            if (!signal.isInitiatedByApplication()) {
                onFailure.accept(signal);
            }
        });
        return channel;
    }

    @Override
    public BenchmarkDriverConsumer openConsumer(
            MeasurementContext context, int number, BenchmarkDeliveryListener listener)
            throws IOException, TimeoutException {
        Channel channel = openChannel(listener::onFailure);
        channel.basicQos(PREFETCH);
        return new BenchmarkDriverConsumer() {
            @Override
            public void start() throws IOException {
                for (int queue : context.destinationsOf(number)) {
                    channel.basicConsume(
                            context.destinationName(queue),
                            false,
                            (_, delivery) -> {
                                listener.onMessage(delivery.getBody(), delivery.getBody().length, queue);
                                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                            },
                            tag -> listener.onFailure(new IOException("broker cancelled the consumer: tag=" + tag)));
                }
            }

            @Override
            public void close() throws IOException {
                channel.getConnection().close(REQUEST_LIMIT_MS);
            }
        };
    }
}
