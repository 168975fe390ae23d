package io.epona.jms.facade;

import io.epona.jms.destination.EponaQueue;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.BrowserEnumeration;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.shard.ShardedBrowser;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import java.util.Enumeration;

/** A queue browser. The broker keeps no state for it, so an abandoned enumeration costs nothing. */
final class EponaBrowser implements QueueBrowser {
    private final JmsSessionState session;
    private final EponaQueue queue;
    private final String selector;
    private volatile boolean isClosed;

    EponaBrowser(JmsSessionState session, EponaQueue queue, String selector) {
        this.session = session;
        this.queue = queue;
        this.selector = selector;
    }

    @Override
    public Queue getQueue() throws JMSException {
        checkOpen();
        return queue;
    }

    @Override
    public String getMessageSelector() throws JMSException {
        checkOpen();
        return SelectorValidator.nullIfEmpty(selector);
    }

    /**
     * Enumerates the messages that are in the queue now, including those in flight to consumers, in delivery order.
     * Messages that are gone by their turn are skipped. Blocks until the broker responds; so does {@code
     * hasMoreElements}, once per batch. After a reconnect the enumeration continues after the last message that it
     * returned.
     */
    @Override
    public Enumeration<Message> getEnumeration() throws JMSException {
        checkOpen();
        ShardedBrowser snapshot = session.protocolSession().consumers().browse(queue.name(), selector);
        return new BrowserEnumeration(() -> isClosed ? null : fetch(snapshot));
    }

    private Message fetch(ShardedBrowser snapshot) throws JMSException {
        session.checkOpen();
        InboundDelivery delivery = snapshot.next();
        return delivery == null ? null : session.decodeBrowsed(delivery);
    }

    private void checkOpen() throws JMSException {
        session.checkOpen();
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "browser is closed: destination=" + queue);
        }
    }

    /** Ends its enumerations. */
    @Override
    public void close() {
        isClosed = true;
    }
}
