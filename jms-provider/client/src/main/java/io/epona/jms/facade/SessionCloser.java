package io.epona.jms.facade;

import io.epona.jms.listener.CompletionListenerDispatcher;
import io.epona.jms.listener.ConsumerWithListener;
import io.epona.jms.listener.ListenerThreadPool;
import io.epona.jms.listener.MessageListenerDispatcher;
import io.epona.jms.session.CloseDeadline;
import jakarta.jms.JMSException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Closes a session in steps: first it waits for listeners, which can use the session until they return, then it closes
 * the session at the broker. Several threads may run each step, and none continues before the step is done. Any thread;
 * interrupts are ignored.
 */
final class SessionCloser {
    /** While a close waits for a listener, a receive in that listener ends after at most twice this time. */
    private static final long RECEIVE_LIMIT_MS = 1_000;

    private final JmsSessionState session;
    private final SessionOwnerConnection connection;
    private final MessageListenerDispatcher dispatcher;
    private final CompletionListenerDispatcher completions;
    /** Held while the session is closed at the broker. */
    private final ReentrantLock ending = new ReentrantLock();

    SessionCloser(JmsSessionState session, SessionOwnerConnection connection) {
        this.session = session;
        this.connection = connection;
        this.dispatcher = session.dispatcher();
        this.completions = session.completions();
    }

    /** Runs all steps, for a session whose connection stays open. */
    void run() throws JMSException {
        session.checkNotInListener("Session.close");
        endListeners();
        CloseDeadline deadline = session.protocolSession().closeDeadline();
        completions.awaitAll(deadline);
        try {
            end(deadline, false);
        } finally {
            awaitCompletions();
            connection.remove(session);
        }
    }

    /** Stops dispatch and blocks until no message listener is running. */
    void endListeners() {
        stopListening();
        awaitListener(null);
    }

    /** Stops dispatch and ends blocked receives, including those inside a listener. */
    void stopListening() {
        dispatcher.stopListening();
        session.endReceives(null, true);
        endReceivesOf(dispatcher.current(null), true);
        endReceivesOf(completions.thread(), true);
    }

    private void endReceivesOf(Thread listener, boolean isAtOnce) {
        if (listener != null) {
            connection.sessions().forEach(each -> each.endReceives(listener, isAtOnce));
        }
    }

    /**
     * For a consumer's close: blocks until its listener has returned, unless that is the caller or may be waiting for
     * it.
     */
    void endListener(ConsumerWithListener consumer) {
        if (!dispatcher.isCurrent() && !completions.isListenerThread()) {
            endReceivesOf(dispatcher.current(consumer), true);
            awaitListener(consumer);
        }
    }

    /**
     * Blocks until a running message listener has returned, unless it is the caller.
     *
     * @param consumer whose listener to wait for, null for any
     */
    void awaitListener(ConsumerWithListener consumer) {
        await(timeoutMs -> dispatcher.poll(consumer, timeoutMs), () -> dispatcher.current(consumer));
    }

    /** Blocks until completion listeners have returned. */
    void awaitCompletions() {
        await(completions::pollAll, completions::thread);
    }

    /**
     * Waits for listeners. They can still receive, but their blocking calls are cut short, since the message or the
     * broker that they wait for may never come. If listeners close each other's sessions, one stops waiting, to break
     * the deadlock.
     */
    private void await(LongPredicate haveReturned, Supplier<Thread> listener) {
        ListenerThreadPool threads = connection.listenerThreads();
        try {
            while (!haveReturned.test(RECEIVE_LIMIT_MS)) {
                Thread awaited = listener.get();
                endReceivesOf(awaited, false);
                connection.sessions().stream()
                        .filter(each -> !each.isOpen())
                        .forEach(each -> each.protocolSession().failCallsAfterOutage());
                if (awaited != null && threads.wouldDeadlock(awaited)) {
                    return;
                }
            }
        } finally {
            threads.endWait();
        }
    }

    /**
     * Closes the session at the broker. Blocks until acknowledgements are durable or the deadline passes. Unconfirmed
     * asynchronous sends are reported with an unknown outcome.
     *
     * @param isConnectionClosing whether the connection is closed next
     */
    void end(CloseDeadline deadline, boolean isConnectionClosing) throws JMSException {
        ending.lock();
        try {
            if (session.markClosed()) {
                completions.abandonAll();
                session.protocolSession().close(deadline, isConnectionClosing);
            }
        } finally {
            ending.unlock();
        }
    }
}
