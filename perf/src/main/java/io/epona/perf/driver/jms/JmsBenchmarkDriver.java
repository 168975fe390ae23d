package io.epona.perf.driver.jms;

import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** The driver for any JMS provider. */
public final class JmsBenchmarkDriver implements BenchmarkDriver {
    private final Callable<Connection> producerConnections;
    private final Callable<Connection> consumerConnections;
    private final DestinationNamer namer;

    /** Names the destinations of a measurement. */
    @FunctionalInterface
    public interface DestinationNamer {
        /** Returns the name to use in place of the default, which begins with {@link MeasurementContext#PREFIX}. */
        String name(String defaultName, boolean isTopic);
    }

    /** @param connections must create XA connections if the workload uses XA */
    public JmsBenchmarkDriver(Callable<Connection> connections) {
        this(connections, connections, (name, _) -> name);
    }

    /** For consumers that connect in another way than producers. */
    public JmsBenchmarkDriver(
            Callable<Connection> producerConnections,
            Callable<Connection> consumerConnections,
            DestinationNamer namer) {
        this.producerConnections = producerConnections;
        this.consumerConnections = consumerConnections;
        this.namer = namer;
    }

    @Override
    public void checkReady() throws Exception {
        try (Connection connection = producerConnections.call()) {
            connection.start();
        }
    }

    @Override
    public boolean confirmsEarly(MeasurementContext context) throws Exception {
        boolean isTopic = context.workload().destinations().isTopic();
        try (Connection connection = producerConnections.call()) {
            connection.start();
            return new ConfirmationProbe(connection, namer.name(context.destinationName(0), isTopic), isTopic)
                    .confirmsEarly(context.workload().producerSettings().window() > 0);
        }
    }

    @Override
    public BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure)
            throws Exception {
        Connection connection = producerConnections.call();
        connection.setExceptionListener(onFailure::accept);
        boolean isTransacted = context.workload().producerSettings().batch() > 0;
        Session session =
                session(context, connection, isTransacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
        Destination[] destinations =
                new Destination[context.workload().destinations().count()];
        for (int index = 0; index < destinations.length; index++) {
            destinations[index] = destination(context, session, index);
        }
        return new JmsBenchmarkProducer(connection, session, destinations, context.workload());
    }

    @Override
    public BenchmarkDriverConsumer openConsumer(
            MeasurementContext context, int number, BenchmarkDeliveryListener listener) throws Exception {
        Connection connection = consumerConnections.call();
        connection.setExceptionListener(listener::onFailure);
        BenchmarkWorkload workload = context.workload();
        Session session = session(context, connection, mode(workload.consuming()));
        String selector =
                workload.partitions() > 1 ? JmsBenchmarkProducer.PART + " = " + context.selectedPartOf(number) : null;
        JmsBenchmarkConsumer consumer = new JmsBenchmarkConsumer(connection, session, workload, listener);
        for (int index : context.destinationsOf(number)) {
            consumer.add(session.createConsumer(destination(context, session, index), selector), index);
        }
        return consumer;
    }

    private static int mode(ConsumerSettings consuming) {
        return switch (consuming.acknowledge()) {
            case AUTO -> Session.AUTO_ACKNOWLEDGE;
            case DUPS_OK -> Session.DUPS_OK_ACKNOWLEDGE;
            case CLIENT -> Session.CLIENT_ACKNOWLEDGE;
            case TRANSACTED -> Session.SESSION_TRANSACTED;
        };
    }

    /** Creates a session. The mode is ignored for XA. */
    private static Session session(MeasurementContext context, Connection connection, int mode) throws JMSException {
        return context.workload().isXa()
                ? ((XAConnection) connection).createXASession()
                : connection.createSession(mode);
    }

    private Destination destination(MeasurementContext context, Session session, int index) throws JMSException {
        boolean isTopic = context.workload().destinations().isTopic();
        String name = namer.name(context.destinationName(index), isTopic);
        return isTopic ? session.createTopic(name) : session.createQueue(name);
    }
}
