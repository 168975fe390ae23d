package io.epona.gateway.budget;

/**
 * How a gateway's buffers are divided, in bytes unless the name says otherwise.
 *
 * @param input what all sockets share for input
 * @param inputReserve what one socket at a time may hold on top, to complete a message
 * @param longPrefetch the part of the long deliveries that one destination may prefetch
 * @param state for subscriptions, links, transactions and unsettled deliveries
 */
public record BudgetLimits(
        int sockets,
        long input,
        long inputReserve,
        long shortDeliveries,
        long longDeliveries,
        long longPrefetch,
        long unsettledCount,
        long state) {
    /** A message's headers, and the frames that have been read with its end. */
    private static final int READ_AHEAD_BYTES = 512 * 1024;

    private static final int UNSETTLED_BYTES = 200;

    /** How much of a long message can be held twice, by its protocol and by the socket. */
    private static final int DUPLICATED_BYTES = 1024 * 1024;

    /** About what a frame adds to a message. */
    static final int FRAME_BYTES = 256;

    /** Sets one message of the maximum size aside for each direction, but leaves a third of the buffers to share. */
    public static BudgetLimits of(int sockets, long bufferBytes, int messageSize) {
        long inputReserve = (long) messageSize + READ_AHEAD_BYTES;
        long outputReserve = costOf(messageSize);
        long shared = Math.max(bufferBytes - inputReserve - outputReserve, bufferBytes / 3);
        return new BudgetLimits(
                sockets,
                shared / 2,
                inputReserve,
                shared / 4,
                outputReserve + shared / 4,
                shared / 8,
                bufferBytes / 4 / UNSETTLED_BYTES,
                bufferBytes / 2);
    }

    static long costOf(long length) {
        return length + (length > DeliveryQuota.SHORT_LENGTH ? Math.min(length, DUPLICATED_BYTES) : FRAME_BYTES);
    }

    /** All input and deliveries together. */
    public long buffers() {
        return input + inputReserve + shortDeliveries + longDeliveries;
    }
}
