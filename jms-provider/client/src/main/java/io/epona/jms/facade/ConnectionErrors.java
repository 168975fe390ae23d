package io.epona.jms.facade;

import io.epona.jms.link.ConnectionListener;
import io.epona.jms.listener.ExceptionListenerDispatcher;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which errors reach the exception listener. Pools and frameworks close a connection whose listener is called,
 * so a warning is only counted, unless the URI asks for it. Any thread.
 */
final class ConnectionErrors implements ConnectionListener {
    /**
     * The packages of exception listeners that close the connection whatever the error, and offer no way to tell them
     * otherwise. That would discard the subscriber's new messages, and the work of the connection's other users.
     */
    private static final List<String> CLOSING_LISTENERS = List.of(
            "org.springframework.jms.",
            "org.messaginghub.pooled.jms.",
            "org.apache.activemq.jms.pool.",
            "org.apache.camel.component.sjms.");

    private final ExceptionListenerDispatcher dispatcher;
    private final boolean reportsWarnings;
    private final AtomicLong warningCount = new AtomicLong();

    ConnectionErrors(EponaUri uri, ExceptionListenerDispatcher dispatcher) {
        this.dispatcher = dispatcher;
        this.reportsWarnings = uri.option(UriOption.REPORT_WARNINGS) == 1;
    }

    @Override
    public void onFailed(JMSException failure) {
        dispatcher.add(failure);
    }

    /** An application that caches its consumers, or only listens, would otherwise never get a message again. */
    @Override
    public void onConsumerClosed(JMSException failure) {
        warningCount.incrementAndGet();
        dispatcher.add(failure);
    }

    @Override
    public void onSubscriptionInterrupted(JMSException gap) {
        warningCount.incrementAndGet();
        if (reportsWarnings || !closesOnAnyError(dispatcher.listener())) {
            dispatcher.add(gap);
        }
    }

    private static boolean closesOnAnyError(ExceptionListener listener) {
        return listener != null
                && CLOSING_LISTENERS.stream().anyMatch(listener.getClass().getName()::startsWith);
    }

    @Override
    public void onWarning(JMSException warning) {
        warningCount.incrementAndGet();
        if (reportsWarnings) {
            dispatcher.add(warning);
        }
    }

    long warningCount() {
        return warningCount.get();
    }
}
