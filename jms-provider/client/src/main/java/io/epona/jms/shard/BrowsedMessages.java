package io.epona.jms.shard;

import io.epona.buffer.NioBuffer;
import io.epona.jms.receive.InboundDelivery;
import io.epona.protocol.GroupHash;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * The fingerprints of the messages that an enumeration has shown, by which it recognizes them on another shard. For one
 * thread.
 */
final class BrowsedMessages {
    /** The maximum number of fingerprints. They take 8 MB, and about 40 MB once repeats are expected. */
    static final int LIMIT = 1_000_000;

    private final LongArrayList shown = new LongArrayList();
    /**
     * How often each fingerprint may still repeat. A queue can hold a message twice, as with the dead letters of two
     * subscriptions.
     */
    private final Long2LongHashMap repeats = new Long2LongHashMap(0);

    private final NioBuffer buffer = new NioBuffer();
    private final EncodedMessage message = new EncodedMessage();
    private boolean hasForgotten;

    /** Begins a snapshot that may have the messages shown so far. Returns false if those are too many to recognize. */
    boolean expectRepeats() {
        if (hasForgotten) {
            return false;
        }
        repeats.clear();
        shown.forEachOrderedLong(fingerprint -> repeats.put(fingerprint, repeats.get(fingerprint) + 1));
        return true;
    }

    /** Remembers a message, and returns false if it has already been shown. */
    boolean add(int shard, InboundDelivery delivery) {
        long fingerprint = fingerprintOf(shard, delivery);
        long count = repeats.get(fingerprint);
        if (count > 1) {
            repeats.put(fingerprint, count - 1);
        } else if (count == 1) {
            repeats.remove(fingerprint);
        } else if (shown.size() < LIMIT) {
            shown.addLong(fingerprint);
        } else {
            hasForgotten = true;
        }
        return count == 0;
    }

    /**
     * Hashes a message's id and bytes. A message without an id is identified by its shard and number instead, because
     * different ones may have the same bytes.
     */
    private long fingerprintOf(int shard, InboundDelivery delivery) {
        byte[] bytes = delivery.message();
        buffer.wrap(bytes);
        if (message.wrap(buffer, 0, bytes.length) && message.has(MessagePart.MESSAGE_ID)) {
            return GroupHash.of(message.text(MessagePart.MESSAGE_ID)) ^ MessageChecksum.of(bytes, 0, bytes.length);
        }
        return GroupHash.of(shard + " " + delivery.messageNumber());
    }
}
