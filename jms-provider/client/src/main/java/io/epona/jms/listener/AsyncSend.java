package io.epona.jms.listener;

import io.epona.jms.link.SessionSender;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;

/**
 * An asynchronous send whose outcome is to be reported to a completion listener.
 *
 * @param sequence 0 if the send needs no confirmation
 * @param length of the encoded message, uncompressed
 */
public record AsyncSend(
        long sequence,
        Message message,
        int length,
        CompletionListener listener,
        SessionSender sender,
        MessageProducer producer) {
    /** Lock held. */
    boolean isReady() {
        return sequence == 0 || sender.isSettled(sequence);
    }

    /** Returns and forgets the reason why the send was rejected; null if it succeeded. Lock held. */
    JMSException takeRejection() {
        return sender.takeRejection(sequence);
    }
}
