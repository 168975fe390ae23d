package io.epona.perf.driver.rabbitmq;

import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.driver.jms.JmsBenchmarkDriver;
import jakarta.jms.ConnectionFactory;
import java.net.URI;
import java.util.function.Consumer;

/**
 * RabbitMQ 4 over AMQP 1.0 with Qpid JMS. That client cannot declare quorum queues, so RabbitMQ's own does that before
 * a measurement.
 */
public final class RabbitMqAmqpDriver implements BenchmarkDriver {
    private static final String FACTORY = "org.apache.qpid.jms.JmsConnectionFactory";

    private final BenchmarkDriver queues;
    private final BenchmarkDriver clients;

    /** @param url {@code amqp://host:port}, with any options of Qpid JMS */
    public RabbitMqAmqpDriver(String url) throws ReflectiveOperationException {
        queues = new RabbitMqBenchmarkDriver(URI.create(url).getAuthority());
        String withPrefix = url + (url.contains("?") ? "&" : "?") + "jms.queuePrefix=/queues/";
        ConnectionFactory factory = (ConnectionFactory)
                Class.forName(FACTORY).getConstructor(String.class).newInstance(withPrefix);
        clients = new JmsBenchmarkDriver(factory::createConnection);
    }

    @Override
    public void checkReady() throws Exception {
        queues.checkReady();
    }

    @Override
    public void createDestinations(MeasurementContext context) throws Exception {
        queues.createDestinations(context);
    }

    @Override
    public void deleteDestinations(MeasurementContext context) throws Exception {
        queues.deleteDestinations(context);
    }

    @Override
    public BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure)
            throws Exception {
        return clients.openProducer(context, onFailure);
    }

    @Override
    public BenchmarkDriverConsumer openConsumer(
            MeasurementContext context, int number, BenchmarkDeliveryListener listener) throws Exception {
        return clients.openConsumer(context, number, listener);
    }
}
