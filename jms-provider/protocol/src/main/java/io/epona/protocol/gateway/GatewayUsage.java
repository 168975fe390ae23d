package io.epona.protocol.gateway;

/**
 * How much of their memory gateways use, and the backpressure that they apply.
 *
 * @param pausedSenders connections that are not read for lack of memory
 * @param pausedReceivers consumers and browsers whose deliveries wait for memory
 * @param evictions connections that were closed to free memory, since the start
 */
public record GatewayUsage(
        long bufferBytes, long bufferBudgetBytes, long pausedSenders, long pausedReceivers, long evictions) {
    /** Without a gateway. */
    public static final GatewayUsage NONE = new GatewayUsage(0, 0, 0, 0, 0);

    /** The sum for two gateways. */
    public GatewayUsage plus(GatewayUsage other) {
        return new GatewayUsage(
                bufferBytes + other.bufferBytes,
                bufferBudgetBytes + other.bufferBudgetBytes,
                pausedSenders + other.pausedSenders,
                pausedReceivers + other.pausedReceivers,
                evictions + other.evictions);
    }
}
