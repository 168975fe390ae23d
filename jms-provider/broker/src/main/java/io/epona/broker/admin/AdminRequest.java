package io.epona.broker.admin;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.session.RequestFailureGuard;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.session.SenderVerifier;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import java.util.function.Consumer;

/**
 * An administrative request that awaits its response. A client that has resumed meanwhile gets none: it resends the
 * request. Event loop only.
 */
public final class AdminRequest {
    private final ResponseSender responses;
    private final BrokerConnection connection;
    private final int generation;
    private final long number;

    public AdminRequest(ResponseSender responses, BrokerConnection connection, long number) {
        this.responses = responses;
        this.connection = connection;
        this.generation = connection.generation();
        this.number = number;
    }

    /** Returns the number by which the client finds the request of a response. */
    public long number() {
        return number;
    }

    public ConnectionAuthorizer authorizer() {
        return connection.authorizer();
    }

    SenderVerifier senderVerifier() {
        return connection.senderVerifier();
    }

    /** Whether the client has not resumed since it sent the request. */
    public boolean isCurrent() {
        return connection.generation() == generation;
    }

    /** Whether a response would reach the client now. */
    boolean isAwaited() {
        return isCurrent() && connection.clientSocket() != null;
    }

    /**
     * Checks a permission in the validation phase, and that the client would not act on one shard's part of a
     * destination.
     */
    void require(Permission permission, PermissionScope scope) throws RequestRejectedException {
        check(() -> {
            authorizer().require(permission, scope);
            if (scope != PermissionScope.BROKER) {
                authorizer().shards().checkRead(scope.name(), scope.kind() == PermissionScope.Kind.QUEUE);
            }
        });
    }

    /** Runs a step of the validation phase; see {@link RequestFailureGuard}. */
    public void check(RequestFailureGuard.Step step) throws RequestRejectedException {
        responses.failureGuard().check(connection, step);
    }

    /** As {@link #check}, and returns the result. */
    public <T> T get(RequestFailureGuard.Query<T> query) throws RequestRejectedException {
        return responses.failureGuard().get(connection, query);
    }

    /** Returns a task that continues the request if its client still waits, and passes a rejection on. */
    public Runnable continuation(RequestFailureGuard.Step step) {
        return () -> {
            try {
                if (isAwaited()) {
                    step.run();
                }
            } catch (RequestRejectedException e) {
                reject(e);
            }
        };
    }

    /** Runs a task once everything appended so far is durable. */
    public void whenDurable(Runnable task) {
        responses.whenDurable(task);
    }

    /** See {@link ClientSocket#holdOthers}. Only while the request's frame is handled. */
    public Runnable holdOtherClients() {
        return connection.clientSocket().holdOthers();
    }

    /** Writes a response immediately. */
    public void respond(Consumer<ClientSocket> response) {
        if (isCurrent()) {
            connection.write(response);
        }
    }

    /** Reports success immediately. */
    public void done() {
        if (isCurrent()) {
            responses.done(connection, number);
        }
    }

    /** Reports success once everything appended so far is durable. */
    void doneWhenDurable() {
        if (isCurrent()) {
            responses.doneWhenDurable(connection, number);
        }
    }

    /** Reports a result once everything appended so far is durable. */
    void respondWhenDurable(BulkResult result) {
        whenDurable(() -> respond(socket -> AdminResponseEncoder.handled(socket, number, result)));
    }

    /** Rejects the request immediately. */
    public void reject(RequestRejectedException reason) {
        if (isCurrent()) {
            responses.reject(connection, number, reason);
        }
    }
}
