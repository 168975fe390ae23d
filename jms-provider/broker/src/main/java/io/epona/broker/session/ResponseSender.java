package io.epona.broker.session;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.session.outbound.ResponsesAwaitingDurability;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sends responses to clients, either immediately or once everything appended so far is durable. Event loop only. */
public final class ResponseSender {
    private final BrokerFrameEncoder frames;
    private final ResponsesAwaitingDurability awaitingDurability;
    private final JournalEffectWriter effects;
    private final RequestFailureGuard failureGuard;
    /** The requests of the rollbacks that wait for their flags, each with the requests that must follow it. */
    private final Map<SessionOnSocket, List<Long>> rollbacks = new HashMap<>();

    private record SessionOnSocket(BrokerConnection connection, int generation, int session) {}

    public ResponseSender(
            BrokerFrameEncoder frames, ResponsesAwaitingDurability awaitingDurability, JournalEffectWriter effects) {
        this.frames = frames;
        this.awaitingDurability = awaitingDurability;
        this.effects = effects;
        this.failureGuard = new RequestFailureGuard(effects);
    }

    /** Returns the guard for the validation phase of requests that change state. */
    public RequestFailureGuard failureGuard() {
        return failureGuard;
    }

    /** Runs a step of a read-only request, which writes its own response; rejects the request if the step throws. */
    public void readOnly(BrokerConnection connection, long request, RequestFailureGuard.Step step) {
        try {
            failureGuard.check(connection, step);
        } catch (RequestRejectedException e) {
            reject(connection, request, e);
        }
    }

    BrokerFrameEncoder frames() {
        return frames;
    }

    /** Runs a task once everything appended so far is durable. */
    public void whenDurable(Runnable task) {
        awaitingDurability.addTask(effects.lastPosition(), task);
    }

    /** Like {@link #whenDurable(Runnable)}, for a task that follows a response which the client already has. */
    void afterResponseWhenDurable(Runnable task) {
        awaitingDurability.addAfterResponse(effects.lastPosition(), task);
    }

    /**
     * Responds once everything appended so far is durable. A client that has resumed meanwhile gets no response: it
     * resends the request.
     */
    public void whenDurable(BrokerConnection connection, Consumer<ClientSocket> response) {
        int generation = connection.generation();
        whenDurable(() -> {
            if (connection.generation() == generation) {
                connection.write(response);
            }
        });
    }

    /** Reports success once everything appended so far is durable. */
    public void doneWhenDurable(BrokerConnection connection, long request) {
        whenDurable(connection, socket -> frames.done(socket, request));
    }

    /**
     * Confirms that messages were requeued, once their redelivery flags are durable. Otherwise: 1. The client forgets
     * the messages. 2. A crash loses their flags. 3. The client resumes without them, so they count as never delivered.
     * A gateway's client need not wait, since it never resumes.
     */
    void whenFlagged(BrokerConnection connection, Consumer<ClientSocket> response) {
        if (connection.isGateway() || effects.areRedeliveryFlagsDurable()) {
            connection.write(response);
        } else {
            whenDurable(connection, response);
        }
    }

    /** See {@link #whenFlagged}. */
    void doneWhenFlagged(BrokerConnection connection, long request) {
        whenFlagged(connection, socket -> frames.done(socket, request));
    }

    /** Runs a session's rollback, and confirms it like {@link #whenFlagged} if it has flagged a message. */
    public void rollBack(BrokerConnection connection, int session, long request, Runnable rollback) {
        long flagWriteCount = effects.flagWriteCount();
        rollback.run();
        SessionOnSocket key = new SessionOnSocket(connection, connection.generation(), session);
        if (rollbacks.containsKey(key) || connection.isGateway() || effects.flagWriteCount() == flagWriteCount) {
            doneAfterRollback(connection, session, request);
        } else {
            rollbacks.put(key, new ArrayList<>(List.of(request)));
            whenDurable(() -> {
                List<Long> requests = rollbacks.remove(key);
                if (connection.generation() == key.generation()) {
                    requests.forEach(each -> done(connection, each));
                }
            });
        }
    }

    /**
     * Reports success together with the session's pending rollback, or immediately if there is none. The response to a
     * rollback makes the client forget the session's deliveries, so it must not follow any that came after the request.
     */
    void doneAfterRollback(BrokerConnection connection, int session, long request) {
        List<Long> pending = rollbacks.get(new SessionOnSocket(connection, connection.generation(), session));
        if (pending == null) {
            done(connection, request);
        } else {
            pending.add(request);
        }
    }

    /** Reports success immediately. */
    public void done(BrokerConnection connection, long request) {
        connection.write(socket -> frames.done(socket, request));
    }

    /** Rejects a request immediately. */
    public void reject(BrokerConnection connection, long request, RequestRejectedException reason) {
        reject(connection, request, reason.code(), reason.getMessage());
    }

    /** Rejects a request immediately. */
    public void reject(BrokerConnection connection, long request, ErrorCode code, String reason) {
        connection.write(socket -> frames.rejected(socket, request, code, reason));
    }
}
