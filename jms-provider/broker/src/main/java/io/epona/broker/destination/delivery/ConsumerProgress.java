package io.epona.broker.destination.delivery;

/**
 * The settlements since a consumer was opened, and their meaning for the deliveries that it abandons. This is the rule
 * for the clients that report no demand, and it ignores how the consumer has ended: workers close properly after a
 * failure, and are killed while healthy. Event loop only.
 *
 * <p>A client receives in order, so only the oldest unsettled delivery can be held responsible. Even that may merely
 * have been prefetched, by a worker that finished its previous job and then left. A poison message gives itself away
 * later: it returns to the head of its queue, where it is the first delivery to the next worker that starts.
 */
public final class ConsumerProgress {

    private final SessionCount session;
    private final long countAtOpen;
    private final boolean isOfGateway;
    private long highestSettledId;
    private boolean hasSettled;

    // The delivery at which the consumer has timed out, and how that is requeued. The cause is null before a timeout.
    private long overdueId;
    private RedeliveryCause ofOverdue;

    /**
     * The settlements of all consumers of one session. A worker that serves several queues leaves a job of each behind.
     */
    public static final class SessionCount {
        private long count;

        public long count() {
            return count;
        }
    }

    public ConsumerProgress(SessionCount session, boolean isOfGateway) {
        this.isOfGateway = isOfGateway;
        this.session = session;
        countAtOpen = session.count;
    }

    /**
     * Notes that the application has acknowledged, failed or taken into a transaction some deliveries up to this id.
     */
    public void onSettled(int inFlightBefore, int inFlightAfter, long lastId) {
        if (inFlightBefore > inFlightAfter) {
            session.count += inFlightBefore - inFlightAfter;
            highestSettledId = Math.max(highestSettledId, lastId);
            hasSettled = true;
        }
    }

    /** Whether this consumer has settled a delivery since it was opened, or since its session's latest timeout. */
    public boolean hasSettled() {
        return hasSettled;
    }

    /** Notes a timeout of any consumer of the session. The thread that hangs there may serve this consumer, too. */
    public void onSessionTimedOut() {
        hasSettled = false;
    }

    /** Notes that the consumer's gateway has been asked to close it. Only this delivery can then count as failed. */
    public void onTimedOut(long deliveryId, RedeliveryCause cause) {
        overdueId = deliveryId;
        ofOverdue = cause;
    }

    public boolean isTimedOut() {
        return ofOverdue != null;
    }

    /** Why the oldest delivery that the consumer has left unsettled is requeued. */
    RedeliveryCause judgeOldest(long deliveryId) {
        if (isTimedOut()) {
            return deliveryId == overdueId ? ofOverdue : RedeliveryCause.INTERRUPTED;
        }
        long settledCount = session.count - countAtOpen;
        // A healthy JMS client says what it has seen when it closes, so one that abandons deliveries has failed.
        if (!isOfGateway || settledCount == 0 || highestSettledId > deliveryId) {
            return RedeliveryCause.FAILED;
        }
        // A worker that takes one job per incarnation always leaves the next one behind.
        return settledCount == 1 ? RedeliveryCause.INTERRUPTED : RedeliveryCause.SUSPECTED;
    }
}
