package io.epona.bridge.flow;

import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import io.epona.bridge.provider.UndeliverableMessageException;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.ForeignProperties;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;

/**
 * The queue of the source's broker for the messages that a flow cannot move. A park that fails takes its transaction
 * with it, so the queue is checked beforehand, by a send that is rolled back. Confined to the flow's thread.
 */
final class ParkingQueue {
    private static final AsyncLogger LOG = AsyncLogger.of(ParkingQueue.class);

    private static final long CHECK_TIMEOUT_S = 10;
    private static final long RECHECK_NS = TimeUnit.SECONDS.toNanos(5);

    private final FlowSettings settings;
    private final Provider provider;
    private final DestinationName name;

    /** Null until the first check. */
    private volatile FlowIdentity flow;

    /** Opens when the latest check has ended. */
    private CountDownLatch checked = new CountDownLatch(0);

    private long checkStartNs;

    /** Null if the queue accepts and keeps messages. Written by the check's thread. */
    private volatile String problem;

    private String loggedProblem;

    ParkingQueue(FlowSettings settings, FlowEnds ends) {
        this.settings = settings;
        provider = settings.source();
        name = ends.parked();
    }

    /** @throws CancellationException if the thread is interrupted */
    void check(FlowIdentity identity) {
        flow = identity;
        startCheck("the broker blocks a send to it");
        try {
            checked.await(CHECK_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
    }

    /** Why nothing can be parked. While there is a reason, calling this method repeats the check now and then. */
    Optional<String> problem() {
        String current = problem;
        if (current != null && !current.equals(loggedProblem)) {
            LOG.warn("messages cannot be parked, so they move one at a time: queue={} reason={}", name, current);
        }
        loggedProblem = current;
        if (current != null && System.nanoTime() - checkStartNs > RECHECK_NS) {
            startCheck(current);
        }
        return Optional.ofNullable(current);
    }

    /** On a thread and a connection of its own: a full broker blocks the send until the flow has made room. */
    private void startCheck(String problemMeanwhile) {
        if (checked.getCount() > 0) {
            return;
        }
        CountDownLatch ended = new CountDownLatch(1);
        checked = ended;
        checkStartNs = System.nanoTime();
        problem = problemMeanwhile;
        Thread thread = new Thread(
                () -> {
                    problem = findProblem().orElse(null);
                    ended.countDown();
                },
                "epona-bridge-check " + name);
        thread.setDaemon(true);
        thread.start();
    }

    private Optional<String> findProblem() {
        boolean isXa = settings.guarantee() == Guarantee.XA;
        try (ProviderSession connection = provider.connect(isXa, null)) {
            Session session = connection.session();
            CommitProtocol protocol = CommitProtocol.of(settings, flow);
            protocol.beginBatch();
            protocol.beginSource(connection);
            producer(session).send(session.createMessage());
            protocol.prepareSource(connection);
            protocol.rollbackSource(connection);
            return provider.findDiscardPolicy(session, name.name()).map(policy -> "it may discard messages: " + policy);
        } catch (JMSException | XAException | RuntimeException | LinkageError e) {
            return Optional.of(Flow.describe(e));
        }
    }

    /** New for each use, since a broker may have deleted the queue when it was empty. */
    MessageProducer producer(Session session) throws JMSException {
        return provider.producer(session, name);
    }

    /** Sends the received message itself: a broker can store its own message again, which the target may not. */
    void park(BatchEntry entry, MessageProducer producer) throws JMSException {
        Message message = entry.original();
        String messageId = provider.messageId(message);
        LOG.warn("message is parked: queue={} messageId={} reason={}", name, messageId, entry.parkReason());
        Map<String, String> changes = new HashMap<>();
        changes.put(MessageReader.PARK_REASON, entry.parkReason());
        if (!message.propertyExists(MessageReader.MESSAGE_ID)) {
            // The parked copy gets an id and a timestamp of its own.
            changes.put(MessageReader.MESSAGE_ID, messageId);
            changes.put(MessageReader.TIMESTAMP, Long.toString(message.getJMSTimestamp()));
        }
        // With these it would be parked again after a redrive, and then be dropped as a duplicate.
        Stream.of(MessageReader.PATH, DuplicateIdProperties.ID, ForeignProperties.DUPLICATE_ID)
                .forEach(property -> changes.put(property, null));
        provider.changeProperties(message, changes);
        producer.send(message, DeliveryMode.PERSISTENT, MessageReader.priority(message), 0);
    }

    /** Asks the broker to move the messages, and counts them. The flow must have no consumer. */
    int park(UndeliverableMessageException undeliverable) throws MessageStaysException {
        String reason = undeliverable.getMessage();
        if (!undeliverable.isToBeParked()) {
            throw new MessageStaysException(reason, true);
        }
        requireUsable(reason);
        int count;
        try {
            count = provider.parkUndeliverable(undeliverable, name.name());
        } catch (JMSException | RuntimeException e) {
            throw stays(reason, Flow.describe(e), false);
        }
        LOG.warn("messages are parked: queue={} count={} reason={}", name, count, reason);
        return count;
    }

    /** @param reason why a message is to be parked */
    void requireUsable(String reason) throws MessageStaysException {
        Optional<String> found = problem();
        if (found.isPresent()) {
            throw stays(reason, found.get(), true);
        }
    }

    private MessageStaysException stays(String reason, String cause, boolean awaitsCheck) {
        return new MessageStaysException(reason + "; cannot park it in " + name + ": " + cause, awaitsCheck);
    }
}
