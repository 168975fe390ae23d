package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Ends a disconnected client's grace period when a new consumer of this connection takes its place, so that a restarted
 * application continues at once and in order. A client that was only reconnecting gets a rollback, as after a long
 * outage, and its last automatic acknowledgements come too late. Event loop only.
 */
public final class ConsumerSuccession {
    private final LongSupplier nanoTime;
    private final long graceNs;

    /** By queue number: when the connection last closed a consumer, oldest first. */
    private final Map<Integer, Long> closedNs = new LinkedHashMap<>();

    private long reconnectedNs;

    ConsumerSuccession(LongSupplier nanoTime, int graceMs) {
        this.nanoTime = nanoTime;
        graceNs = TimeUnit.MILLISECONDS.toNanos(graceMs);
        reconnectedNs = nanoTime.getAsLong() - graceNs;
    }

    public void onReconnected() {
        reconnectedNs = nanoTime.getAsLong();
    }

    /** Called for each closed consumer of a durable queue. */
    void onClosed(MessageQueue queue) {
        closedNs.remove(queue.number());
        for (Iterator<Long> times = closedNs.values().iterator(); times.hasNext() && !isRecent(times.next()); ) {
            times.remove();
        }
        closedNs.put(queue.number(), nanoTime.getAsLong());
    }

    /** Called for each new consumer, unless its client is resuming. */
    void onOpened(BrokerConsumer opened, Collection<BrokerConnection> detached) {
        MessageQueue queue = opened.queue();
        boolean mayHavePredecessor = queue.consumerCount() > 1 || queue.lockedCount() > 0;
        if (mayHavePredecessor && !opened.isNonDurableSubscriber() && isNewcomer(queue)) {
            for (BrokerConnection lost : detached) {
                // A queue that awaits the client after a restart would deliver nothing to its successor anyway.
                if (!queue.awaitedHolders().contains(lost.id())
                        && lost.sessions().stream()
                                .flatMap(session -> selectorsOf(session, queue))
                                .anyMatch(selector -> isReplacedBy(opened, selector))) {
                    lost.abandon(queue);
                }
            }
        }
    }

    /**
     * A client that polls with a new consumer each time is a live competitor between two of them, too. One that has
     * just reconnected is merely the first to return from an outage that the others probably share.
     */
    private boolean isNewcomer(MessageQueue queue) {
        Long lastClosedNs = closedNs.get(queue.number());
        return !isRecent(reconnectedNs) && (lastClosedNs == null || !isRecent(lastClosedNs));
    }

    private boolean isRecent(long timeNs) {
        return nanoTime.getAsLong() - timeNs < graceNs;
    }

    /** The selectors of the session's consumers that keep others from messages, also through an XA branch. */
    private static Stream<String> selectorsOf(BrokerSession lost, MessageQueue queue) {
        Stream<String> ofConsumers = lost.consumersOf(queue).stream()
                .filter(each -> each.unacknowledgedCount() > 0 || queue.isExclusive())
                .map(BrokerConsumer::selector);
        return Stream.concat(ofConsumers, lost.acknowledger().selectorsInBranches(queue));
    }

    private static boolean isReplacedBy(BrokerConsumer opened, String lostSelector) {
        return competes(opened, lostSelector)
                && opened.queue()
                        .consumers()
                        .noneMatch(each -> each.sender() instanceof BrokerConsumer other
                                && other != opened
                                && other.isLive()
                                && competes(other, lostSelector));
    }

    /** Consumers with different selectors usually divide a queue between them. */
    private static boolean competes(BrokerConsumer consumer, String selector) {
        return selector.isEmpty()
                || consumer.selector().isEmpty()
                || consumer.selector().equals(selector);
    }
}
