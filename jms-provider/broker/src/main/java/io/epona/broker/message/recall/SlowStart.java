package io.epona.broker.message.recall;

/**
 * Hands a backlog to a consumer in growing rations, one for each {@linkplain ConsumerDemand demand}. A consumer that
 * soon closes or rolls back thus receives little more than it has used, and any other loses a few round trips.
 */
public final class SlowStart {
    private static final int ENDED = Integer.MAX_VALUE;
    private static final int GROWTH = 4;
    private static final int MAX_RATION = 256;
    /** A backlog up to this size costs less than another round trip. */
    private static final long SMALL_BACKLOG = 16 * 1024;

    private final TrackedConsumer consumer;
    private int ration;
    private int allowance = ENDED;

    SlowStart(TrackedConsumer consumer) {
        this.consumer = consumer;
    }

    /** @param firstRation 0 for no slow start */
    public void begin(int firstRation, long backlogBytes) {
        grant(backlogBytes > SMALL_BACKLOG ? firstRation : 0);
    }

    public void end() {
        if (isActive()) {
            grant(0);
        }
    }

    boolean isActive() {
        return allowance != ENDED;
    }

    int allowance() {
        return allowance;
    }

    void onDelivered(int count) {
        if (isActive()) {
            allowance -= count;
        }
    }

    void onDemand() {
        if (allowance == 0) {
            grant(ration * GROWTH);
        }
    }

    private void grant(int messages) {
        ration = messages;
        allowance = messages == 0 || messages > MAX_RATION ? ENDED : messages;
        consumer.enqueue();
    }
}
