package io.epona.bridge.flow;

/**
 * A message can be neither moved nor parked. Its flow halts, because every further try would count as a failed
 * delivery.
 */
final class MessageStaysException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean awaitsParkingQueue;

    MessageStaysException(String reason, boolean awaitsParkingQueue) {
        super(reason);
        this.awaitsParkingQueue = awaitsParkingQueue;
    }

    /**
     * Whether another try costs no delivery attempt, so that the flow can resume when the parking queue passes its
     * check.
     */
    boolean awaitsParkingQueue() {
        return awaitsParkingQueue;
    }
}
