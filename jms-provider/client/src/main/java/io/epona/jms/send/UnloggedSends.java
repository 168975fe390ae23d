package io.epona.jms.send;

import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.SendBatch;
import io.epona.protocol.MessageBatch;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;

/**
 * Builds the frames of the sends that the {@link UnconfirmedSendLog} does not keep in this form: unconfirmed ones,
 * those of XA branches and of very large transactions, and resends. They need their bytes only until the frame is
 * closed. Guarded by the session lock.
 */
final class UnloggedSends {
    /**
     * The last batch, whose array the next one reuses; null before the first. Only the writer holds it strongly, while
     * it is open, so an idle session keeps no array.
     */
    private Reference<SendBatch> lastBatch;

    /** Returns the new batch, which the caller must write at once; null if the message has joined an open frame. */
    SendBatch add(boolean isTransacted, long sequence, EncodedMessageSlice message) {
        int length = message.length();
        if (length >= MessageBatch.MAX_LENGTH) {
            // It shares its frame with no other, so the writer copies it from where it is.
            return new SendBatch(isTransacted, sequence, message, 0);
        }
        SendBatch last = lastBatch == null ? null : lastBatch.get();
        if (last != null && last.tryAppend(isTransacted, sequence, message)) {
            return null;
        } else if (last != null) {
            last.close();
        }
        byte[] array =
                last == null ? new byte[MessageBatch.MAX_LENGTH] : last.first().array();
        System.arraycopy(message.array(), message.offset(), array, 0, length);
        SendBatch started =
                new SendBatch(isTransacted, sequence, new EncodedMessageSlice(array, 0, length), array.length - length);
        lastBatch = new WeakReference<>(started);
        return started;
    }
}
