package io.epona.perf.load;

import io.epona.perf.workload.BenchmarkConsumerSettings;
import io.epona.perf.workload.BenchmarkConsumerSettings.Acknowledge;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;

/** One consumer of a load run. Receives from its destinations until it is closed. */
final class BenchmarkConsumer implements AutoCloseable {
    /** Long enough to fill a batch at any realistic rate, and short enough for a prompt shutdown. */
    private static final long RECEIVE_MS = 100;

    private static final long JOIN_LIMIT_MS = 30_000;

    private final Connection connection;
    private final BenchmarkTransaction transaction;
    private final BenchmarkConsumerSettings consuming;
    private final BenchmarkDeliveryRecorder recorder;
    private final BenchmarkErrorCollector faults;
    private final Thread thread;
    private MessageConsumer syncConsumer;
    private int destinationIndex;
    private volatile boolean isClosed;

    private BenchmarkConsumer(
            Connection connection,
            BenchmarkTransaction transaction,
            BenchmarkConsumerSettings consuming,
            BenchmarkDeliveryRecorder recorder,
            BenchmarkErrorCollector faults) {
        this.connection = connection;
        this.transaction = transaction;
        this.consuming = consuming;
        this.recorder = recorder;
        this.faults = faults;
        thread = new Thread(this::receive, "perf-consumer");
        thread.setDaemon(true);
    }

    /**
     * The destinations and selector assigned to a consumer.
     *
     * @param places indexes of the destinations
     * @param selector the selector, or null
     */
    record ConsumerAssignment(List<Integer> places, String selector) {}

    /** Takes ownership of the connection. No message is delivered before {@link #start}. */
    static BenchmarkConsumer open(
            Connection connection,
            BenchmarkRunContext scope,
            ConsumerAssignment assignment,
            BenchmarkDeliveryRecorder recorder,
            BenchmarkErrorCollector faults)
            throws JMSException {
        BenchmarkConsumerSettings consuming = scope.workload().consuming();
        Session session = scope.session(connection, mode(consuming.acknowledge()));
        BenchmarkConsumer consumer =
                new BenchmarkConsumer(connection, BenchmarkTransaction.of(session), consuming, recorder, faults);
        for (int destinationIndex : assignment.places()) {
            MessageConsumer messages =
                    session.createConsumer(scope.destination(session, destinationIndex), assignment.selector());
            if (consuming.usesListener()) {
                messages.setMessageListener(message -> consumer.onMessage(message, destinationIndex));
            } else {
                consumer.syncConsumer = messages;
                consumer.destinationIndex = destinationIndex;
            }
        }
        return consumer;
    }

    private static int mode(Acknowledge acknowledge) {
        return switch (acknowledge) {
            case AUTO -> Session.AUTO_ACKNOWLEDGE;
            case DUPS_OK -> Session.DUPS_OK_ACKNOWLEDGE;
            case CLIENT -> Session.CLIENT_ACKNOWLEDGE;
            case TRANSACTED -> Session.SESSION_TRANSACTED;
        };
    }

    void start() throws JMSException {
        connection.start();
        if (!consuming.usesListener()) {
            thread.start();
        }
    }

    private void onMessage(Message message, int from) {
        try {
            recorder.accept(message, from);
        } catch (JMSException | RuntimeException e) {
            faults.add("consumer", e);
        }
    }

    private void receive() {
        TimedWaitPrecision.minimise();
        try {
            while (!isClosed) {
                receiveBatch();
            }
        } catch (JMSException | RuntimeException e) {
            faults.add("consumer", e);
        }
    }

    /** Ends the batch early when a receive times out, so that no transaction stays open for long. */
    private void receiveBatch() throws JMSException {
        boolean isTransacted = consuming.acknowledge() == Acknowledge.TRANSACTED;
        if (isTransacted) {
            transaction.begin();
        }
        Message last = null;
        for (int count = 0; count < consuming.batch() && !isClosed; count++) {
            Message message = syncConsumer.receive(RECEIVE_MS);
            if (message == null) {
                break;
            }
            recorder.accept(message, destinationIndex);
            last = message;
        }
        if (isTransacted) {
            commit();
        } else if (last != null && consuming.acknowledge() == Acknowledge.CLIENT) {
            last.acknowledge();
        }
    }

    private void commit() throws JMSException {
        try {
            transaction.commit();
            recorder.commit();
        } catch (TransactionRolledBackException e) {
            if (!recorder.rollBack()) {
                throw e;
            }
        }
    }

    @Override
    public void close() throws JMSException {
        isClosed = true;
        try {
            thread.join(JOIN_LIMIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connection.close();
    }
}
