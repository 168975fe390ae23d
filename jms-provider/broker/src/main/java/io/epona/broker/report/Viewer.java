package io.epona.broker.report;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;

/** The permissions of the client that reads a report. */
public interface Viewer {
    /** Whether the client may see that a destination exists, and its counters, properties and consumers. */
    boolean mayMonitor(Scope destination);

    /**
     * Whether the client may see headers, properties and bodies of a destination's messages, or test them with a
     * selector.
     */
    boolean mayReadMessages(Scope destination);

    /** Whether the client may trace a message, whose id it knows, through a destination. */
    boolean mayTrace(Scope destination);

    /** Rejects the request if the client lacks the permission. */
    void require(Right right, Scope scope) throws RefusedException;
}
