package io.epona.server.message;

import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.util.concurrent.Semaphore;

/** Sends asynchronously, with a limit on the number and the length of the unconfirmed messages. */
final class AsyncLineSender implements LineSender {
    /** The client's own buffer counts compressed bytes, but each message stays in the heap until it is confirmed. */
    private static final int MAX_CHARACTERS = 4 << 20;

    private final Semaphore characters = new Semaphore(MAX_CHARACTERS);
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
    public void send(Message message, long line) throws InterruptedException, JMSException {
        int length = Math.min(MAX_CHARACTERS, message.getBody(String.class).length());
        Confirmation confirmation = new Confirmation(line, length);
        permits.acquire();
        characters.acquire(length);
        try {
            producer.send(message, confirmation);
        } catch (JMSException e) {
            confirmation.onException(message, e);
        }
    }

    /** Needs no timeout, because the client completes or fails every send within its own. */
    @Override
    public void finish() throws InterruptedException {
        permits.acquire(window);
    }

    private final class Confirmation implements CompletionListener {
        private final long line;
        private final int length;

        Confirmation(long line, int length) {
            this.line = line;
            this.length = length;
        }

        @Override
        public void onCompletion(Message message) {
            tracker.confirmed(1);
            release();
        }

        @Override
        public void onException(Message message, Exception e) {
            tracker.notConfirmed(line, line, e);
            release();
        }

        private void release() {
            characters.release(length);
            permits.release();
        }
    }
}
