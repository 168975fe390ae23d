package io.epona.jms;

import io.epona.jms.errors.JmsErrors;
import io.epona.jms.link.ClientSession;
import io.epona.jms.receive.Source;
import io.epona.jms.session.CloseLimit;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.ServerSessionPool;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The connection consumers of a connection. Any thread. */
final class ConnectionConsumers {
    private final SessionHost connection;
    private final Consumer<JMSException> onFailure;
    private final List<EponaConnectionConsumer> open = new CopyOnWriteArrayList<>();

    /** @param onFailure hears what goes wrong on the threads of the consumers */
    ConnectionConsumers(SessionHost connection, Consumer<JMSException> onFailure) {
        this.connection = connection;
        this.onFailure = onFailure;
    }

    static void require(ServerSessionPool pool, int maxMessages) throws JMSException {
        if (pool == null) {
            throw JmsErrors.of(ErrorCode.ILLEGAL_STATE, "server session pool is null");
        } else if (maxMessages <= 0) {
            throw JmsErrors.of(
                    ErrorCode.ILLEGAL_STATE,
                    "number of messages not allowed: maxMessages=" + maxMessages + " minimum=1");
        }
    }

    /** Opens one in a session that belongs to it from now on. Blocks until the broker has accepted it. */
    EponaConnectionConsumer open(ClientSession session, Source source, ServerSessionPool pool, int maxMessages)
            throws JMSException {
        boolean isOpen = false;
        try {
            EponaConnectionConsumer consumer = new EponaConnectionConsumer(this, session, source, pool, maxMessages);
            open.add(consumer);
            isOpen = true;
            return consumer;
        } finally {
            if (!isOpen) {
                session.close(session.closeLimit(), false);
            }
        }
    }

    SessionHost connection() {
        return connection;
    }

    /** Something went wrong on the thread of a consumer. */
    void report(JMSException failure) {
        onFailure.accept(failure);
    }

    void remove(EponaConnectionConsumer consumer) {
        open.remove(consumer);
    }

    void setStarted(boolean isStarted) {
        open.forEach(consumer -> consumer.link().receiving().setStarted(isStarted));
    }

    /** Ends them all; the connection is closed next. Returns why that did not go well, null if it did. */
    JMSException close(CloseLimit limit, boolean isConnectionClosing) {
        JMSException failure = null;
        for (EponaConnectionConsumer consumer : open) {
            try {
                consumer.close(limit, isConnectionClosing);
            } catch (JMSException e) {
                failure = e;
            }
        }
        return failure;
    }
}
