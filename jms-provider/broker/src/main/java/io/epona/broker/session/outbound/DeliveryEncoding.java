package io.epona.broker.session.outbound;

import java.util.Arrays;
import java.util.BitSet;

/**
 * How one consumer's deliveries are encoded on one socket: whether they are batched, and which messages its client has
 * cached. It does not refer to the socket, which would keep a closed in-process client, and its class loader, from
 * being collected. Event loop only.
 */
public final class DeliveryEncoding {
    private final boolean acceptsBatches;

    /** Sorted; null if the client has cached nothing. */
    private long[] cachedNumbers;
    /** The indexes of those that have been delivered. The client has moved them out of its cache. */
    private BitSet used;

    private boolean isCacheDisabled;

    public DeliveryEncoding(boolean acceptsBatches) {
        this.acceptsBatches = acceptsBatches;
    }

    boolean acceptsBatches() {
        return acceptsBatches;
    }

    /** Replaces the numbers of the messages that the client has cached, and takes ownership of the array. */
    public void setCached(long[] messageNumbers) {
        Arrays.sort(messageNumbers);
        cachedNumbers = messageNumbers.length == 0 || isCacheDisabled ? null : messageNumbers;
        used = cachedNumbers == null ? null : new BitSet(messageNumbers.length);
    }

    /** Called when two deliveries of a message may differ, so that a cached copy cannot stand for another. */
    public void disableCache() {
        isCacheDisabled = true;
        cachedNumbers = null;
    }

    /** Called for each delivery. Returns whether the client takes the message from its cache. */
    boolean takeCached(long messageNumber) {
        if (cachedNumbers == null) {
            return false;
        } else if (messageNumber > cachedNumbers[cachedNumbers.length - 1]) {
            // The client empties its cache when this message arrives.
            cachedNumbers = null;
            return false;
        }
        int index = Arrays.binarySearch(cachedNumbers, messageNumber);
        if (index < 0 || used.get(index)) {
            return false;
        }
        used.set(index);
        return true;
    }
}
