package io.epona.jms.receive;

import io.epona.protocol.wire.DestinationKind;

/**
 * Predicts from a connection's closed queue consumers whether the next is short-lived, that is, closed after one
 * message. Such a consumer asks for that message with its open request, and for more only when the application does. A
 * wrong prediction costs a round trip. Thread-safe.
 */
public final class ConsumerHistory {
    private static final int STREAK = 2;

    private int streak;
    private boolean hasHadShortLived;

    /** Advances with each {@link #onRequeued}. Consumers of an earlier generation are ignored. */
    private int generation;

    synchronized void onCreated(ClientConsumer consumer) {
        consumer.setHistoryGeneration(generation);
    }

    /** A consumer that has received nothing does not show what the application would have done. */
    synchronized void onClosing(ClientConsumer consumer) {
        long receivedCount = consumer.deliveries().deliveredTo();
        if (isEligible(consumer.spec()) && receivedCount > 0 && consumer.historyGeneration() == generation) {
            streak = receivedCount == 1 ? Math.min(STREAK, streak + 1) : 0;
        }
    }

    /** Returns whether a new consumer is to be short-lived. */
    synchronized boolean onOpening(ClientConsumer consumer) {
        boolean isShortLived = streak == STREAK && isEligible(consumer.spec());
        hasHadShortLived |= isShortLived;
        return isShortLived;
    }

    private static boolean isEligible(ConsumerDestinationSpec spec) {
        return spec.kind() == DestinationKind.QUEUE && !spec.isLoading();
    }

    /**
     * Starts again, because the client gives up messages that the application has seen. A restarted broker may lack
     * their delivery counts, so it must mark the queues that the client does not reopen.
     */
    public synchronized void onRequeued() {
        generation++;
        streak = 0;
        hasHadShortLived = false;
    }

    /**
     * Whether the broker may have kept the connection attached to a queue on which it has no consumer and no message.
     */
    public synchronized boolean hasHadShortLived() {
        return hasHadShortLived;
    }
}
