package io.epona.broker.runtime.report;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;

/** The permissions of the client that reads a report. */
public interface ReportAuthorizer {
    /** Whether the client may see that a destination exists, and its counters, properties and consumers. */
    boolean mayMonitor(PermissionScope destination);

    /**
     * Whether the client may see headers, properties and bodies of a destination's messages, or test them with a
     * selector.
     */
    boolean mayReadMessages(PermissionScope destination);

    /** Whether the client may trace a message, whose id it knows, through a destination. */
    boolean mayTrace(PermissionScope destination);

    /** Whether the client's permissions let it create a destination by using it. */
    boolean mayCreate(PermissionScope destination);

    /** Whether the client has the permission. A denial is not audited. */
    boolean has(Permission permission, PermissionScope scope);

    /** Rejects the request if the client lacks the permission. */
    void require(Permission permission, PermissionScope scope) throws RequestRejectedException;
}
