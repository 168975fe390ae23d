package io.epona.broker.session;

import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.store.EffectWriter;
import io.epona.protocol.ErrorCode;
import java.util.function.Consumer;

/** Sends responses to clients, either immediately or once everything appended so far is durable. Event loop only. */
public final class Answers {
    private final OutgoingFrames frames;
    private final Confirmations confirmations;
    private final EffectWriter effects;
    private final Containment containment;

    public Answers(OutgoingFrames frames, Confirmations confirmations, EffectWriter effects) {
        this.frames = frames;
        this.confirmations = confirmations;
        this.effects = effects;
        this.containment = new Containment(effects);
    }

    /** Returns the guard for the validation phase of requests that change state. */
    public Containment containment() {
        return containment;
    }

    /** Runs a step of a read-only request, which writes its own response; rejects the request if the step throws. */
    public void readOnly(Connection connection, long request, Containment.Step step) {
        try {
            containment.check(connection, step);
        } catch (RefusedException e) {
            refuse(connection, request, e);
        }
    }

    OutgoingFrames frames() {
        return frames;
    }

    /** Runs a task once everything appended so far is durable. */
    public void whenDurable(Runnable task) {
        confirmations.addTask(effects.lastPosition(), task);
    }

    /** Like {@link #whenDurable(Runnable)}, for a task that follows a response which the client already has. */
    void later(Runnable task) {
        confirmations.addLater(effects.lastPosition(), task);
    }

    /**
     * Responds once everything appended so far is durable. A client that has resumed meanwhile gets no response: it
     * resends the request.
     */
    public void whenDurable(Connection connection, Consumer<Peer> answer) {
        int generation = connection.generation();
        whenDurable(() -> {
            if (connection.generation() == generation) {
                connection.tell(answer);
            }
        });
    }

    /** Reports success once everything appended so far is durable. */
    public void doneWhenDurable(Connection connection, long request) {
        whenDurable(connection, peer -> frames.done(peer, request));
    }

    /** Reports success immediately. */
    public void done(Connection connection, long request) {
        connection.tell(peer -> frames.done(peer, request));
    }

    /** Rejects a request immediately. */
    public void refuse(Connection connection, long request, RefusedException reason) {
        refuse(connection, request, reason.code(), reason.getMessage());
    }

    /** Rejects a request immediately. */
    public void refuse(Connection connection, long request, ErrorCode code, String reason) {
        connection.tell(peer -> frames.refused(peer, request, code, reason));
    }
}
