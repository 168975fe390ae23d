package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.selector.MessageSelector;
import org.agrona.concurrent.EpochClock;

/** Shows queued messages to browsers and administrators, without delivering them. Event loop only. */
public final class MessageBrowser {
    private final QueuedMessageReader message;
    private final ArrivingKeyHold hold;
    private final EpochClock clock;

    public MessageBrowser(QueuedMessageReader message, MovingKeyHolds holds, EpochClock clock) {
        this.message = message;
        this.hold = holds.arriving();
        this.clock = clock;
    }

    /** Whether a message has expired and must not be delivered. */
    public boolean isExpired(QueueEntryChunk chunk, int index) {
        // A scan asks this for each message, so the clock is read only for those that can expire.
        return chunk.expirationMs(index) != 0
                && chunk.isExpired(index, clock.time())
                && !hold.sparesFromExpiry(chunk, index);
    }

    /** False if a message has expired, or its delivery time has not come. One that awaits redelivery is browsable. */
    public boolean isBrowsable(QueueEntryChunk chunk, int index) {
        long dueMs = chunk.dueMs(index);
        boolean isEarly = dueMs != 0 && dueMs > clock.time() && chunk.deliveryCount(index) == 0;
        return !isEarly && !isExpired(chunk, index);
    }

    /**
     * Reads a message for browsing, without delivering it. The result is valid until the next message is read.
     *
     * @return null if the message does not match, or is corrupt
     */
    public QueuedMessageReader read(QueueEntryChunk chunk, int index, MessageSelector selector) {
        if (!message.read(chunk, index)) {
            return null;
        }
        return selector == null || selector.matches(message.buffer(), message.offset(), message.length())
                ? message
                : null;
    }
}
