package io.epona.jms.listener;

import io.epona.jms.link.ClientSessionSender;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;

/**
 * An asynchronous send whose outcome is to be reported to a completion listener.
 *
 * @param sequence 0 if the send needs no confirmation
 */
public record AsyncSend(
        long sequence,
        Message message,
        CompletionListener listener,
        ClientSessionSender sender,
        MessageProducer producer) {
    /** Lock held. */
    boolean isReady() {
        return sequence == 0 || sender.isSettled(sequence);
    }

    /** The listener invocation for a send whose outcome is known. Lock held. */
    ListenerInvocation work() {
        return outcome(sender.takeRejection(sequence));
    }

    /** @param exception null if the message was sent */
    ListenerInvocation outcome(JMSException exception) {
        return new ListenerInvocation() {
            @Override
            public void run() {
                if (exception == null) {
                    listener.onCompletion(message);
                } else {
                    listener.onException(message, exception);
                }
            }

            @Override
            public boolean isFor(ConsumerWithListener source) {
                return false;
            }
        };
    }
}
