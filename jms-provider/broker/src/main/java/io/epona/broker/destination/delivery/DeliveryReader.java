package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.storage.effect.EncodedMessageCopier;

/** Reads the messages that dispatch has chosen, in the form in which a consumer gets them. Event loop only. */
public final class DeliveryReader {
    private final QueuedMessageReader message;
    private final ArrivingKeyHold hold;
    private final EncodedMessageCopier copier = new EncodedMessageCopier();

    public DeliveryReader(QueuedMessageReader message, MovingKeyHolds holds) {
        this.message = message;
        this.hold = holds.arriving();
    }

    /**
     * Reads a message of the run that is being delivered. The result is valid until the next message is read.
     *
     * @param isHistory whether the message is from history, and must be marked as such
     */
    public QueuedMessageReader read(QueueEntryChunk chunk, int index, boolean isHistory) {
        message.readAgain(chunk, index);
        if (isHistory) {
            message.pointAt(copier.replayToOriginal(message.current(), 0));
        }
        return message;
    }

    /**
     * Postpones the expiration of the message that was just read for delivery, if a move has delayed it, and returns
     * whether it has.
     */
    public boolean extendExpiration(QueueEntryChunk chunk, int index) {
        long extensionMs = hold.extensionMs(chunk, index);
        if (extensionMs > 0) {
            message.pointAt(copier.withExpiration(message.current(), chunk.expirationMs(index) + extensionMs));
        }
        return extensionMs > 0;
    }
}
