package io.epona.jms.receive;

/**
 * The rule for how much of a backlog a consumer asks for when it is new, and after a rollback. The broker decides
 * whether it rations the deliveries, and raises the ration each time that the application has used it up. Guarded by
 * the session lock.
 */
final class SlowStartRequest {
    /** The first ration after a rollback is this many times what the application has taken since the last one. */
    private static final int MARGIN = 4;
    /** No slow start lasts for more messages. */
    private static final int MAX_COUNT = 1024;

    private final boolean isEnabled;
    private boolean isDue = true;
    private int ration;
    private long takenCount;

    SlowStartRequest(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    /** See {@link ConsumerDeliveryTracker#touch}. */
    int touch() {
        return ration;
    }

    void onTaken() {
        takenCount++;
    }

    void onRolledBack() {
        isDue = true;
    }

    /** Returns the first ration if a slow start is due, otherwise 0. */
    int take(boolean hasListener) {
        if (!isEnabled || !isDue) {
            return 0;
        }
        // It shrinks gradually, so that a few retries of one message do not slow a fast consumer down.
        ration = (int) Math.min(MAX_COUNT, Math.max(MARGIN * takenCount, ration / 2 + 1));
        takenCount = 0;
        isDue = false;
        // A listener is not opened for one message, so it skips that step and its round trip.
        return hasListener ? Math.max(MARGIN, ration) : ration;
    }
}
