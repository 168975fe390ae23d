package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import io.epona.logging.AsyncLogger;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Receives through Artemis's core API, because its JMS consumer fails the whole transaction at a body that it cannot
 * decode.
 */
final class ArtemisFeed implements MessageFeed {
    private static final AsyncLogger LOG = AsyncLogger.of(ArtemisFeed.class);
    private static final String NEEDS_AMQP =
            "the URL's acceptor must serve AMQP, and the user must be allowed to browse";
    private static final String TRUNCATED =
            "AMQP body has several sections, of which Artemis gives its own client only the first";

    /** Each check of a message takes twice the effort of the one before. */
    private static final int MAX_CHECKS = 5;

    private static final long POLL_MS = 10;

    private final Session session;
    private final boolean isBrowser;
    private final long queueLength;
    private final ArtemisSectionCheck sections;
    private Object consumer;
    private long receivedCount;

    /**
     * Acknowledged together at the end of a batch, so that the broker handles them in bulk while the target commits.
     * Those that are left out of the transaction return to the queue without a failed delivery.
     */
    private final List<Object> unacknowledged = new ArrayList<>();

    /** A message that has been taken from the consumer, and whose check waits for the next batch; otherwise null. */
    private Object unchecked;

    /** Why the broker cannot be browsed with AMQP; null unless that has failed. */
    private String amqpProblem;

    private ArtemisFeed(Session session, Object consumer, boolean isBrowser) throws JMSException {
        this.session = session;
        this.consumer = consumer;
        this.isBrowser = isBrowser;
        Object query = queryQueue();
        queueLength = (Long) call(query, "getMessageCount");
        sections = new ArtemisSectionCheck(
                session, queue().contains("::") ? queue() : call(query, "getAddress") + "::" + queue(), filter());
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
        Object core = isBrowser ? browse() : consume(timeoutMs);
        long checkedId = -1;
        int checkCount = 0;
        for (int round = 0; core != null && !isComplete(core); round++) {
            long id = (Long) call(core, "getMessageID");
            checkCount = id == checkedId ? checkCount + 1 : 0;
            checkedId = id;
            if (checkCount == MAX_CHECKS) {
                throw new UndeliverableMessageException(
                        "AMQP body may have several sections, and no browser shows it", queue(), filter(), id);
            } else if (isBrowser) {
                // Unlike a consumer, a browser moves away from the head, so the check takes the whole queue.
                check(id, Integer.MAX_VALUE);
            } else if (!unacknowledged.isEmpty()) {
                // The check would return the messages of the open batch to the queue too.
                unchecked = core;
                return null;
            } else {
                requeueAndCheck(id, 1 << checkCount);
                // Other consumers may keep taking the checked messages.
                core = round < 2 * MAX_CHECKS ? consume(0) : null;
            }
        }
        if (core == null) {
            return null;
        }
        Message message = ArtemisMessages.toJms(core, session);
        if (!isBrowser) {
            unacknowledged.add(core);
        }
        return message;
    }

    /** False if that takes a {@link #check}. */
    private boolean isComplete(Object core) throws JMSException {
        long id = (Long) call(core, "getMessageID");
        long size = ArtemisMessages.bodySize(core);
        if (size > ArtemisMessages.MAX_BODY_SIZE) {
            throw new UndeliverableMessageException(
                    "body is too large for the bridge's heap: size=" + size + " limit=" + ArtemisMessages.MAX_BODY_SIZE,
                    queue(),
                    filter(),
                    id);
        } else if (!ArtemisMessages.mayBeTruncated(core) || sections.isComplete(id)) {
            return true;
        } else if (sections.isTruncated(id)) {
            throw new UndeliverableMessageException(
                    TRUNCATED, queue(), filter(), isBrowser ? new long[] {id} : sections.truncatedIds());
        }
        return false;
    }

    /**
     * Returns the messages in flight to the queue, where the check can see them. Closing a consumer counts no failed
     * delivery.
     */
    private void requeueAndCheck(long id, int effort) throws JMSException {
        Object coreSession = call(session, "getCoreSession");
        Object former = consumer;
        call(coreSession, "stop");
        // The two consumers overlap if there is room, since the broker may purge or delete a queue that has none.
        Object query = queryQueue();
        int maxConsumers = (Integer) call(query, "getMaxConsumers");
        // Purging may have been turned on since the flow has connected.
        if (maxConsumers == 1 && (Boolean) call(query, "isPurgeOnNoConsumers")) {
            throw UndeliverableMessageException.staying("AMQP body may have several sections, and the check needs a"
                    + " second consumer: turn off purge-on-no-consumers");
        } else if (maxConsumers >= 0 && (Integer) call(query, "getConsumerCount") >= maxConsumers) {
            call(former, "close");
        }
        consumer = call(
                coreSession, "createConsumer", call(former, "getQueueName"), call(former, "getFilterString"), false);
        call(former, "close");
        check(id, effort);
        call(coreSession, "start");
    }

    private void check(long id, int effort) throws JMSException {
        if (amqpProblem == null) {
            try {
                sections.run(id, effort, this::requireSoleConsumer);
                return;
            } catch (IOException e) {
                // Fails if the broker is down, which is no fault of the message.
                queryQueue();
                amqpProblem = String.valueOf(e.getMessage());
            }
        }
        throw UndeliverableMessageException.staying(
                "AMQP body may have several sections, and cannot be checked; " + NEEDS_AMQP + ": " + amqpProblem);
    }

    /** A browser deletes nothing, so it can do with an uncertain result. */
    private void requireSoleConsumer() throws JMSException {
        if (!isBrowser && (Integer) call(queryQueue(), "getConsumerCount") > 1) {
            throw UndeliverableMessageException.staying("AMQP body may have several sections, and cannot be checked"
                    + " while the queue has other consumers: queue=" + queue());
        }
    }

    @Override
    public void warnOfLimits() throws JMSException {
        try {
            sections.probe();
        } catch (IOException e) {
            // Fails if the broker is down, which says nothing about its acceptor.
            queryQueue();
            LOG.warn(
                    "flow would halt at an AMQP data or sequence body; {}: queue={} cause={}",
                    NEEDS_AMQP,
                    queue(),
                    Secrets.redact(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public boolean skip() throws JMSException {
        return browse() != null;
    }

    private Object browse() throws JMSException {
        Object core = call(consumer, "receiveImmediate");
        for (int skips = 0;
                core == null && skips < Math.min(ArtemisMessages.MAX_SKIPS_IN_A_ROW, queueLength - receivedCount);
                skips++) {
            core = call(consumer, "receiveImmediate");
        }
        receivedCount++;
        return core;
    }

    private Object consume(long timeoutMs) throws JMSException {
        if (unchecked != null) {
            Object core = unchecked;
            unchecked = null;
            return core;
        }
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
        for (Object core : unacknowledged) {
            // An ordinary acknowledgement would include any earlier message that has not reached this client.
            call(core, "individualAcknowledge");
        }
        unacknowledged.clear();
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
