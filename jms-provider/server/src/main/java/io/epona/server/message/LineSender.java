package io.epona.server.message;

import jakarta.jms.JMSException;
import jakarta.jms.Message;

/**
 * Sends the messages of {@code epona send}, and records each outcome in a {@link SendConfirmationTracker}. Confined to
 * one thread.
 */
interface LineSender {
    /** @param line the message's input line, starting at 1 */
    void send(Message message, long line) throws InterruptedException, JMSException;

    /** Waits until the outcome of everything sent is known. */
    void finish() throws InterruptedException;
}
