package io.epona.demo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Records what was sent and received, and checks it: every confirmed message arrived exactly once, no rolled-back one
 * arrived, each producer's messages arrived in order, and a transaction with an unknown outcome arrived completely or
 * not at all.
 *
 * <p>A queue counts as one subscription, however many consumers share it; each subscription of a topic must get every
 * message. Order is checked per consumer. With several consumers on a queue, a disconnect may requeue unseen messages
 * behind ones that another consumer has seen; so order is checked only with one consumer, or within a message group.
 *
 * <p>Any thread creates the streams and logs before the workers start, and each belongs to one worker. The counts are
 * thread-safe. Call {@link #check} after the workers have stopped.
 */
final class DeliveryLedger {
    /** The consumers of a queue, or of one subscription of a topic. */
    record Subscription(String name, String destination, List<ReceivedMessages> logs) {}

    private final int firstStreamId;
    private final List<SentMessages> streams = new ArrayList<>();
    private final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    private final List<List<SentTransaction.Entry>> unknownTransactions = new ArrayList<>();
    private final LongAdder sent = new LongAdder();
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder expected = new LongAdder();
    private final LongAdder consumed = new LongAdder();
    private final AtomicLong settlements = new AtomicLong();

    DeliveryLedger() {
        this(0);
    }

    /** @param firstStreamId above those of earlier ledgers, so that a message of theirs that comes late is a stranger */
    DeliveryLedger(int firstStreamId) {
        this.firstStreamId = firstStreamId;
    }

    /** Opens an account for what a producer sends to a destination. */
    synchronized SentMessages stream(String producer, String destination) {
        SentMessages sentMessages = new SentMessages(this, firstStreamId + streams.size(), producer, destination);
        streams.add(sentMessages);
        return sentMessages;
    }

    /** Opens an account for what a consumer gets; {@code subscription} is the queue's name or the subscription's. */
    synchronized ReceivedMessages log(String subscription, String destination) {
        ReceivedMessages received = new ReceivedMessages(this);
        subscriptions
                .computeIfAbsent(subscription, name -> new Subscription(name, destination, new ArrayList<>()))
                .logs()
                .add(received);
        return received;
    }

    SentTransaction sentTransaction() {
        return new SentTransaction(this);
    }

    /** Number of messages sent, whatever became of them. */
    long sentCount() {
        return sent.sum();
    }

    long confirmedCount() {
        return confirmed.sum();
    }

    /** Number of messages consumed; a topic's message counts once for each subscription. */
    long consumedCount() {
        return consumed.sum();
    }

    /** Changes whenever a consumer settles something. */
    long settlementCount() {
        return settlements.get();
    }

    /** Whether as much was consumed as was confirmed. What has an unknown outcome may still be to come. */
    boolean isDrained() {
        return consumed.sum() >= expected.sum();
    }

    /** Judges all that has happened so far. */
    synchronized VerificationResult check() {
        return new DemoDeliveryVerifier(streams, List.copyOf(subscriptions.values()), unknownTransactions).run();
    }

    void countSent() {
        sent.increment();
    }

    void countConfirmed(String destination) {
        confirmed.increment();
        expected.add(copies(destination));
    }

    void countDelivered(int consumedCount) {
        consumed.add(consumedCount);
        settlements.incrementAndGet();
    }

    synchronized void addUnknown(List<SentTransaction.Entry> transaction) {
        unknownTransactions.add(transaction);
    }

    private synchronized int copies(String destination) {
        int copies = 0;
        for (Subscription subscription : subscriptions.values()) {
            copies += subscription.destination().equals(destination) ? 1 : 0;
        }
        return copies;
    }
}
