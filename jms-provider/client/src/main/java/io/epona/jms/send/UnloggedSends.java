package io.epona.jms.send;

import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.SendBatch;
import io.epona.protocol.MessageBatch;

/**
 * Builds the frames of the sends that the {@link UnconfirmedSendLog} does not keep in this form: unconfirmed ones,
 * those of XA branches and of very large transactions, and resends. They need their bytes only until the frame is
 * closed. Guarded by the session lock.
 */
final class UnloggedSends {
    /** Both are null until they are needed. */
    private byte[] array;

    private SendBatch last;

    /** Returns the new batch, which the caller must write at once; null if the message has joined an open frame. */
    SendBatch add(boolean isTransacted, long sequence, EncodedMessageSlice message) {
        int length = message.length();
        if (length >= MessageBatch.MAX_LENGTH) {
            // It shares its frame with no other, so the writer copies it from where it is.
            return new SendBatch(isTransacted, sequence, message, 0);
        } else if (last == null) {
            array = new byte[MessageBatch.MAX_LENGTH];
        } else if (last.tryAppend(isTransacted, sequence, message)) {
            return null;
        } else {
            last.close();
        }
        System.arraycopy(message.array(), message.offset(), array, 0, length);
        last = new SendBatch(isTransacted, sequence, new EncodedMessageSlice(array, 0, length), array.length - length);
        return last;
    }

    /** Drops the array. An open frame keeps it until it is written. */
    void trim() {
        array = null;
        last = null;
    }
}
