package io.epona.broker.storage.effect;

/**
 * The 128-bit id of a client connection, which stays the same across reconnects. Clients use random UUIDs, so two
 * values of the high half are free to give attachments in the journal another meaning.
 */
public record ConnectionId(long high, long low) {
    private static final long GATEWAY = -1;
    private static final long REDELIVERY_FLAG = -2;

    /** Stands for unknown clients that may have seen a queue's messages up to this number, which is the low half. */
    public static ConnectionId ofRedeliveryFlag(long messageNumber) {
        return new ConnectionId(REDELIVERY_FLAG, messageNumber);
    }

    public boolean isRedeliveryFlag() {
        return high == REDELIVERY_FLAG;
    }

    /** The id under which a gateway's connection is journaled, so that no restart waits for it to resume. */
    public ConnectionId asGateway() {
        return new ConnectionId(GATEWAY, 31 * high + low);
    }

    public boolean isOfGateway() {
        return high == GATEWAY;
    }

    @Override
    public String toString() {
        return String.format("%016x%016x", high, low);
    }
}
