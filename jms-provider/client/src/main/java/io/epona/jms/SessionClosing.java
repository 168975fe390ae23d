package io.epona.jms;

import io.epona.jms.listener.Completions;
import io.epona.jms.listener.ListenerSource;
import io.epona.jms.listener.ListenerThreads;
import io.epona.jms.listener.SessionThread;
import io.epona.jms.session.CloseLimit;
import jakarta.jms.JMSException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * How a session ends: its listeners first, which can use everything until they have returned, then what waits for the broker.
 * Each step can be taken by several threads, and lets none go on before it is done. Any thread; an interrupt ends nothing.
 */
final class SessionClosing {
    /** How long a listener can wait for a message while something waits for the listener to close: twice that at most. */
    private static final long RECEIVE_LIMIT_MS = 1_000;

    private final SessionCore session;
    private final SessionHost connection;
    private final SessionThread thread;
    private final Completions completions;
    /** Held while the session ends at the broker. */
    private final ReentrantLock ending = new ReentrantLock();

    SessionClosing(SessionCore session, SessionHost connection) {
        this.session = session;
        this.connection = connection;
        this.thread = session.thread();
        this.completions = session.completions();
    }

    /** All steps for a session whose connection stays open. */
    void run() throws JMSException {
        session.refuseInListener("Session.close");
        endListeners();
        CloseLimit limit = session.link().closeLimit();
        completions.awaitAll(limit);
        try {
            end(limit, false);
        } finally {
            awaitCompletions();
            connection.remove(session);
        }
    }

    /** Blocks until no message listener runs any more, nor ever will. */
    void endListeners() {
        stopListening();
        awaitListener(null);
    }

    /** Calls no more message listeners, and ends what waits for messages, be it in a listener. */
    void stopListening() {
        thread.stopListening();
        session.endReceives(null, true);
        endReceivesOf(thread.current(null), true);
        endReceivesOf(completions.thread(), true);
    }

    private void endReceivesOf(Thread listener, boolean isAtOnce) {
        if (listener != null) {
            connection.sessions().forEach(each -> each.endReceives(listener, isAtOnce));
        }
    }

    /** A consumer is being closed: blocks until its listener has returned, unless that is, or may wait for, the caller. */
    void endListener(ListenerSource consumer) {
        if (!thread.isCurrent() && !completions.isOwn()) {
            endReceivesOf(thread.current(consumer), true);
            awaitListener(consumer);
        }
    }

    /**
     * Blocks until a message listener, unless it is the caller, has returned.
     *
     * @param consumer whose, or null for any
     */
    void awaitListener(ListenerSource consumer) {
        await(timeoutMs -> thread.poll(consumer, timeoutMs), () -> thread.current(consumer));
    }

    /** Blocks until completion listeners have returned. */
    void awaitCompletions() {
        await(completions::pollAll, completions::thread);
    }

    /**
     * Waits for listeners. They can go on receiving, but not wait for long any more: what they wait for may never come. Nor
     * may a broker that has gone. Listeners that close each other's sessions would wait for ever: one of them does not.
     */
    private void await(LongPredicate haveReturned, Supplier<Thread> listener) {
        ListenerThreads threads = connection.listenerThreads();
        try {
            while (!haveReturned.test(RECEIVE_LIMIT_MS)) {
                Thread awaited = listener.get();
                endReceivesOf(awaited, false);
                connection.sessions().stream()
                        .filter(each -> !each.isOpen())
                        .forEach(each -> each.link().endLostCalls());
                if (awaited != null && threads.isCircle(awaited)) {
                    return;
                }
            }
        } finally {
            threads.endWait();
        }
    }

    /**
     * Ends the session at the broker. Blocks until acknowledgements are safe, or the time has passed. Completion listeners
     * that have heard no outcome by now hear that it is not known.
     *
     * @param isConnectionClosing whether the connection is closed next
     */
    void end(CloseLimit limit, boolean isConnectionClosing) throws JMSException {
        ending.lock();
        try {
            if (session.markClosed()) {
                completions.giveUpAll();
                session.link().close(limit, isConnectionClosing);
            }
        } finally {
            ending.unlock();
        }
    }
}
