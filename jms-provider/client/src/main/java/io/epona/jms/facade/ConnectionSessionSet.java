package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The sessions of a connection and their common delivery state: started, stopping or closing. Any thread; uses the
 * connection's lock.
 */
final class ConnectionSessionSet {
    private final ReentrantLock lock;
    private final ConnectionConsumerSet connectionConsumers;
    private final Set<JmsSessionState> sessions = new LinkedHashSet<>();
    private boolean isStarted;
    /** Whether dispatch is paused while a stop waits for running listeners. */
    private boolean isPaused;
    /** Whether dispatch has stopped while a close waits for running listeners. */
    private boolean isClosing;
    /** Whether new sessions are rejected. */
    private boolean isEnding;

    ConnectionSessionSet(ReentrantLock lock, ConnectionConsumerSet connectionConsumers) {
        this.lock = lock;
        this.connectionConsumers = connectionConsumers;
    }

    EponaSession add(JmsSessionState state, MessagingDomain sessionDomain) throws JMSException {
        lock.lock();
        try {
            if (isEnding) {
                throw JmsExceptionFactory.of(ErrorCode.CLOSED, "connection is closing");
            } else if (isClosing) {
                state.closer().stopListening();
            }
            sessions.add(state);
            state.dispatcher().setPaused(isPaused);
            state.protocolSession().setStarted(isStarted);
        } finally {
            lock.unlock();
        }
        return new EponaSession(state, sessionDomain);
    }

    void remove(JmsSessionState session) {
        lock.lock();
        try {
            sessions.remove(session);
        } finally {
            lock.unlock();
        }
    }

    List<JmsSessionState> all() {
        lock.lock();
        try {
            return List.copyOf(sessions);
        } finally {
            lock.unlock();
        }
    }

    /** Pauses delivery, waits for running message listeners, then stops delivery. */
    void stop() throws JMSException {
        for (JmsSessionState session : all()) {
            session.dispatcher().checkNotInListener("Connection.stop");
        }
        setPaused(true);
        try {
            for (JmsSessionState session : all()) {
                session.awaitPause();
            }
        } finally {
            endPause();
        }
    }

    private void setPaused(boolean paused) {
        lock.lock();
        try {
            isPaused = paused;
            sessions.forEach(session -> session.dispatcher().setPaused(paused));
            connectionConsumers.setStarted(isStarted && !paused && !isClosing);
        } finally {
            lock.unlock();
        }
    }

    /** Stops delivery, unless the connection was started again meanwhile. */
    private void endPause() {
        lock.lock();
        try {
            if (isPaused) {
                setStarted(false);
            }
        } finally {
            lock.unlock();
        }
    }

    void setStarted(boolean started) {
        lock.lock();
        try {
            isStarted = started;
            for (JmsSessionState session : sessions) {
                session.protocolSession().setStarted(started);
            }
            setPaused(false);
        } finally {
            lock.unlock();
        }
    }

    void checkNotInListener(String method) throws JMSException {
        for (JmsSessionState session : all()) {
            session.checkNotInListener(method);
        }
    }

    void endListeners() {
        lock.lock();
        try {
            isClosing = true;
            connectionConsumers.setStarted(false);
        } finally {
            lock.unlock();
        }
        all().forEach(session -> session.closer().stopListening());
        all().forEach(session -> session.closer().awaitListener(null));
        lock.lock();
        try {
            isEnding = true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Gives the session of a new connection consumer the current start state; returns whether the connection is
     * closing.
     */
    boolean startConsumerSession(ShardedSession session) {
        boolean isTooLate;
        lock.lock();
        try {
            isTooLate = isClosing;
            session.setStarted(isStarted && !isPaused);
        } finally {
            lock.unlock();
        }
        return isTooLate;
    }
}
