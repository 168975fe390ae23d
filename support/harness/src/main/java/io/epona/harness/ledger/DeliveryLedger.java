package io.epona.harness.ledger;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;

/**
 * Records what was sent and received, and checks it: every confirmed message arrived exactly once, no rolled-back one
 * arrived, each producer's messages arrived in order, and a transaction with an unknown outcome arrived completely or
 * not at all.
 *
 * <p>A queue counts as one subscription, however many consumers share it; each subscription of a topic must get every
 * message. Order is checked per consumer. A message that one of several consumers requeues may reach another after its
 * successors, unless it belongs to a message group.
 *
 * <p>Any thread creates the streams and logs before the workers start, and each belongs to one worker. Workers share no
 * state, and a message takes a few bits. The counts are thread-safe. Call {@link #check} after the workers have
 * stopped.
 */
public final class DeliveryLedger {
    private final int firstStreamId;
    private final List<SentMessages> streams = new CopyOnWriteArrayList<>();
    private final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    private final List<List<SentTransaction.Entry>> unknownTransactions = new ArrayList<>();

    /** Numbers its streams from 0. */
    public DeliveryLedger() {
        this(0);
    }

    /** @param firstStreamId above those of earlier ledgers, so that a late message of theirs counts as never sent */
    public DeliveryLedger(int firstStreamId) {
        this.firstStreamId = firstStreamId;
    }

    /** Opens an account for what a producer sends to a destination. A send's outcome is unknown until it is settled. */
    public SentMessages stream(String producer, String destination) {
        return stream(producer, destination, SendOutcome.UNKNOWN);
    }

    /** @param presumed the outcome of each send that is not settled */
    public synchronized SentMessages stream(String producer, String destination, SendOutcome presumed) {
        SentMessages sent = new SentMessages(firstStreamId + streams.size(), producer, destination, presumed);
        streams.add(sent);
        return sent;
    }

    /** Opens an account for what a consumer gets; {@code subscription} is the queue's name or the subscription's. */
    public ReceivedMessages log(String subscription, String destination) {
        return log(subscription, destination, sequence -> true);
    }

    /** @param selector the sequences that the subscription must get; that of its first consumer applies */
    public synchronized ReceivedMessages log(String subscription, String destination, IntPredicate selector) {
        Subscription shared = subscriptions.computeIfAbsent(
                subscription, name -> new Subscription(name, destination, selector, new ArrayList<>()));
        ReceivedMessages received = new ReceivedMessages(shared.destination(), firstStreamId, streams);
        shared.logs().add(received);
        return received;
    }

    /** Opens an account for the successive transactions of one producer. */
    public SentTransaction sentTransaction() {
        return new SentTransaction(this::addUnknown);
    }

    private synchronized void addUnknown(List<SentTransaction.Entry> transaction) {
        unknownTransactions.add(transaction);
    }

    public long confirmedCount() {
        return streams.stream().mapToLong(SentMessages::confirmedCount).sum();
    }

    /** Number of messages consumed; a topic's message counts once for each subscription. */
    public long consumedCount() {
        return logs().stream().mapToLong(ReceivedMessages::consumedCount).sum();
    }

    /** Changes whenever a consumer calls {@link ReceivedMessages#settle}. */
    public long settlementCount() {
        return logs().stream().mapToLong(ReceivedMessages::settlementCount).sum();
    }

    private synchronized List<ReceivedMessages> logs() {
        return subscriptions.values().stream()
                .flatMap(subscription -> subscription.logs().stream())
                .toList();
    }

    /** Whether as much was consumed as was confirmed, ignoring selectors. Sends of unknown outcome may still arrive. */
    public synchronized boolean isDrained() {
        long consumed = consumedCount();
        long expected = 0;
        for (Subscription subscription : subscriptions.values()) {
            for (SentMessages sent : streams) {
                expected += subscription.receives(sent) ? sent.confirmedCount() : 0;
            }
        }
        return consumed >= expected;
    }

    /** Checks all that has happened so far. Deliveries that are still open are settled as unknown. */
    public VerificationResult check() {
        return check((violation, stream, sequence) -> {});
    }

    /** Like {@link #check()}, and reports each message that violates a rule. */
    public synchronized VerificationResult check(Violation.Listener listener) {
        logs().stream().filter(log -> log.openCount() > 0).forEach(log -> log.settle(DeliveryOutcome.UNKNOWN));
        return new LedgerVerifier(streams, List.copyOf(subscriptions.values()), unknownTransactions, listener).run();
    }
}
