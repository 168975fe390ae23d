package io.epona.broker.storage.effect;

/** The 128-bit id of a client connection, which stays the same across reconnects. */
public record ConnectionId(long high, long low) {
    @Override
    public String toString() {
        return String.format("%016x%016x", high, low);
    }
}
