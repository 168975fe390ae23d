package io.epona.ra.outbound;

import jakarta.jms.Destination;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.util.function.Function;

/**
 * A consumer that follows its session between the session's own mode and JTA transactions; see
 * {@link PooledSessionMode}. Single-threaded, except that any thread may close it.
 */
final class RebindingPooledConsumer implements AutoCloseable {
    private final PooledSessionHandle session;
    private final Destination destination;
    private final boolean isDurable;
    private final Function<JMSContext, JMSConsumer> opener;
    private JMSContext context;
    private JMSConsumer consumer;
    private boolean isClosed;

    /** Opens the consumer, which is closed with the session at the latest. */
    RebindingPooledConsumer(
            PooledSessionHandle session,
            Destination destination,
            boolean isDurable,
            Function<JMSContext, JMSConsumer> opener)
            throws JMSException {
        this.session = session;
        this.destination = destination;
        this.isDurable = isDurable;
        this.opener = opener;
        open(session.mode().contextForReceive());
        session.opened(this);
    }

    private void open(JMSContext target) throws JMSException {
        consumer = JmsExceptionTranslator.get(() -> opener.apply(target));
        context = target;
    }

    /** For getters. */
    synchronized JMSConsumer settings() throws JMSException {
        if (isClosed) {
            throw new IllegalStateException("consumer is closed");
        }
        return consumer;
    }

    /** For a receive in the calling thread's transaction. */
    JMSConsumer enlisted() throws JMSException {
        settings();
        return on(session.mode().contextForReceive());
    }

    private synchronized JMSConsumer on(JMSContext target) throws JMSException {
        if (target != context) {
            if (!isDurable && !(destination instanceof Queue)) {
                // Closing the consumer could end its subscription, and lose the messages in it.
                throw new IllegalStateException("a non-durable subscriber of a transacted or client-acknowledged"
                        + " session cannot be used both inside and outside JTA transactions: topic=" + destination
                        + " remedy=\"create the session with AUTO_ACKNOWLEDGE\"");
            }
            context = null;
            JmsExceptionTranslator.run(settings()::close);
            open(target);
        }
        return consumer;
    }

    @Override
    public synchronized void close() throws JMSException {
        isClosed = true;
        session.closed(this);
        JmsExceptionTranslator.run(consumer::close);
    }
}
