package io.epona.jms.facade;

import java.util.concurrent.atomic.AtomicInteger;

/** A reference-counted connection that several contexts share; the last one closes it. Thread-safe. */
final class SharedJmsContextConnection {
    private final EponaConnection connection;
    private final AtomicInteger userCount = new AtomicInteger(1);

    SharedJmsContextConnection(EponaConnection connection) {
        this.connection = connection;
    }

    EponaConnection connection() {
        return connection;
    }

    SharedJmsContextConnection addUser() {
        userCount.incrementAndGet();
        return this;
    }

    /** Returns whether this was the last user, which must close the connection. */
    boolean removeUser() {
        return userCount.decrementAndGet() == 0;
    }
}
