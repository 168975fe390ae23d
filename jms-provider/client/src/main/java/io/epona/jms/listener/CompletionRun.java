package io.epona.jms.listener;

import io.epona.logging.AsyncLogger;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive completions of one producer's sends, reported in one invocation. Taking the session lock for each would
 * contend with the sending thread.
 */
final class CompletionRun implements ListenerInvocation {
    private static final AsyncLogger LOG = AsyncLogger.of(CompletionRun.class);
    private static final int LIMIT = 128;

    private final MessageProducer producer;
    private final CompletionBacklog backlog;
    private final List<AsyncSend> sends;

    /** The failure of the last send; null if it succeeded. The sends before it have succeeded. */
    private JMSException failure;

    /** @param maxCount how many sends await their listeners */
    CompletionRun(MessageProducer producer, CompletionBacklog backlog, int maxCount) {
        this.sends = new ArrayList<>(Math.min(LIMIT, maxCount));
        this.producer = producer;
        this.backlog = backlog;
    }

    MessageProducer producer() {
        return producer;
    }

    int size() {
        return sends.size();
    }

    boolean accepts(AsyncSend send) {
        return failure == null && sends.size() < LIMIT && send.producer() == producer;
    }

    /** @param exception null if the message was sent */
    void add(AsyncSend send, JMSException exception) {
        sends.add(send);
        failure = exception;
    }

    @Override
    public void run() {
        long bytes = 0;
        for (int i = 0; i < sends.size(); i++) {
            AsyncSend send = sends.set(i, null);
            boolean isLast = i == sends.size() - 1;
            report(send, isLast ? failure : null);
            bytes += CompletionBacklog.bytesOf(send);
            if (isLast || backlog.isRemovalDue(bytes)) {
                backlog.remove(bytes);
                bytes = 0;
            }
        }
    }

    private static void report(AsyncSend send, JMSException exception) {
        try {
            if (exception == null) {
                send.listener().onCompletion(send.message());
            } else {
                send.listener().onException(send.message(), exception);
            }
        } catch (Throwable e) {
            // A failing listener must not keep the later sends from being reported.
            LOG.warn("completion listener failed: message={}", send.message(), e);
        } finally {
            // The next listener must not see an interrupt that this one has left.
            Thread.interrupted();
        }
    }

    @Override
    public boolean isFor(ConsumerWithListener source) {
        return false;
    }
}
