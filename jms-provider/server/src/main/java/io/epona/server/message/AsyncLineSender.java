package io.epona.server.message;

import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.util.concurrent.Semaphore;

/** Sends asynchronously, with a limit on the number of unconfirmed messages. */
final class AsyncLineSender implements LineSender {
    private final MessageProducer producer;
    private final SendConfirmationTracker tracker;
    private final int window;
    private final Semaphore permits;

    AsyncLineSender(MessageProducer producer, SendConfirmationTracker tracker, int window) {
        this.producer = producer;
        this.tracker = tracker;
        this.window = window;
        permits = new Semaphore(window);
    }

    @Override
    public void send(Message message, long line) throws InterruptedException {
        permits.acquire();
        try {
            producer.send(message, new Confirmation(line));
        } catch (JMSException e) {
            tracker.notConfirmed(line, line, e);
            permits.release();
        }
    }

    /** Needs no timeout, because the client completes or fails every send within its own. */
    @Override
    public void finish() throws InterruptedException {
        permits.acquire(window);
    }

    private final class Confirmation implements CompletionListener {
        private final long line;

        Confirmation(long line) {
            this.line = line;
        }

        @Override
        public void onCompletion(Message message) {
            tracker.confirmed(1);
            permits.release();
        }

        @Override
        public void onException(Message message, Exception e) {
            tracker.notConfirmed(line, line, e);
            permits.release();
        }
    }
}
