package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.shard.ShardedSession;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.ServerSessionPool;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The open connection consumers of a connection. Any thread. */
final class ConnectionConsumerSet {
    private static final AsyncLogger LOG = AsyncLogger.of(ConnectionConsumerSet.class);

    private final SessionOwnerConnection connection;
    private final Consumer<JMSException> onWarning;
    private final List<EponaConnectionConsumer> open = new CopyOnWriteArrayList<>();

    /** @param onWarning receives the failures that occur on the consumers' threads */
    ConnectionConsumerSet(SessionOwnerConnection connection, Consumer<JMSException> onWarning) {
        this.connection = connection;
        this.onWarning = onWarning;
    }

    static void require(ServerSessionPool pool, int maxMessages) throws JMSException {
        if (pool == null) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "server session pool is null");
        } else if (maxMessages <= 0) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "invalid number of messages: maxMessages=" + maxMessages + " minimum=1");
        }
    }

    /** Opens a consumer, which takes ownership of the session. Blocks until the broker has accepted it. */
    EponaConnectionConsumer open(
            ShardedSession session, ConsumerDestinationSpec spec, ServerSessionPool pool, int maxMessages)
            throws JMSException {
        boolean isOpen = false;
        try {
            EponaConnectionConsumer consumer = new EponaConnectionConsumer(this, session, spec, pool, maxMessages);
            open.add(consumer);
            isOpen = true;
            return consumer;
        } finally {
            if (!isOpen) {
                session.close(session.closeDeadline(), false);
            }
        }
    }

    SessionOwnerConnection connection() {
        return connection;
    }

    /** Reports a failure on a consumer's thread. */
    void report(JMSException failure) {
        LOG.warn("server session could not be started, the client tries again", failure);
        onWarning.accept(failure);
    }

    void remove(EponaConnectionConsumer consumer) {
        open.remove(consumer);
    }

    void setStarted(boolean isStarted) {
        open.forEach(consumer -> consumer.protocolSession().setStarted(isStarted));
    }

    /** Closes all consumers before the connection closes. Returns the last failure, or null. */
    JMSException close(CloseDeadline deadline, boolean isConnectionClosing) {
        JMSException failure = null;
        for (EponaConnectionConsumer consumer : open) {
            try {
                consumer.close(deadline, isConnectionClosing);
            } catch (JMSException e) {
                failure = e;
            }
        }
        return failure;
    }
}
