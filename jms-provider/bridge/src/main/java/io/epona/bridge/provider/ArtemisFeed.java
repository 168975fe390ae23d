package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Receives through Artemis's core API, because its JMS consumer fails the whole transaction at a body that it cannot decode. */
final class ArtemisFeed implements MessageFeed {
    /** Receiving, converting and sending a body each take a copy. */
    private static final long MAX_BODY_SIZE = Runtime.getRuntime().maxMemory() / 4;

    /** A browser skips a message that the broker cannot convert, and reports the end of the queue instead. */
    private static final int MAX_SKIPS_IN_A_ROW = 20;

    private static final long POLL_MS = 10;

    private final Session session;
    private final Object consumer;
    private final boolean isBrowser;
    private final long queueLength;
    private long receivedCount;

    /** The last message. If it is left out of the transaction, it returns to the queue without a failed delivery. */
    private Object unacknowledged;

    private ArtemisFeed(Session session, Object consumer, boolean isBrowser) throws JMSException {
        this.session = session;
        this.consumer = consumer;
        this.isBrowser = isBrowser;
        queueLength = (Long) call(queryQueue(), "getMessageCount");
    }

    static ArtemisFeed of(MessageConsumer consumer, Session session) throws JMSException {
        return new ArtemisFeed(session, Reflection.get(consumer, "consumer"), false);
    }

    static ArtemisFeed of(QueueBrowser browser, Session session) throws JMSException {
        browser.getEnumeration();
        return new ArtemisFeed(session, Reflection.get(browser, "consumer"), true);
    }

    @Override
    public Message receive(long timeoutMs) throws JMSException {
        acknowledge();
        Object core = isBrowser ? browse() : consume(timeoutMs);
        if (core == null) {
            return null;
        }
        long size = ArtemisMessages.bodySize(core);
        if (size > MAX_BODY_SIZE) {
            throw new UndeliverableMessageException(
                    "body is too large for the bridge's heap: size=" + size + " limit=" + MAX_BODY_SIZE,
                    queue(),
                    filter(),
                    (Long) call(core, "getMessageID"));
        }
        Message message = ArtemisMessages.toJms(core, session);
        unacknowledged = isBrowser ? null : core;
        return message;
    }

    @Override
    public boolean skip() throws JMSException {
        return browse() != null;
    }

    private Object browse() throws JMSException {
        Object core = call(consumer, "receiveImmediate");
        for (int skips = 0;
                core == null && skips < Math.min(MAX_SKIPS_IN_A_ROW, queueLength - receivedCount);
                skips++) {
            core = call(consumer, "receiveImmediate");
        }
        receivedCount++;
        return core;
    }

    private Object consume(long timeoutMs) throws JMSException {
        return timeoutMs == 0 ? call(consumer, "receiveImmediate") : call(consumer, "receive", timeoutMs);
    }

    @Override
    public void checkDeliverable(long timeoutMs) throws JMSException {
        // The client has no callback for it.
        for (long waitedMs = 0; waitedMs < timeoutMs && !(Boolean) call(consumer, "isClosed"); waitedMs += POLL_MS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
        // The query fails if the consumer has been closed with its connection.
        if ((Boolean) call(consumer, "isClosed") && (Long) call(queryQueue(), "getMessageCount") > 0) {
            throw new UndeliverableMessageException(
                    "the broker has closed the consumer, as it does if " + ArtemisScan.REASON, queue(), filter());
        }
    }

    @Override
    public void acknowledge() throws JMSException {
        if (unacknowledged != null) {
            // An ordinary acknowledgement would include any earlier message that has not reached this client.
            call(unacknowledged, "individualAcknowledge");
            unacknowledged = null;
        }
    }

    /** Null for none. */
    String filter() throws JMSException {
        return Objects.toString(call(consumer, "getFilterString"), null);
    }

    String queue() throws JMSException {
        return call(consumer, "getQueueName").toString();
    }

    private Object queryQueue() throws JMSException {
        return call(call(session, "getCoreSession"), "queueQuery", call(consumer, "getQueueName"));
    }
}
