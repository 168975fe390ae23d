package io.epona.broker.session;

import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.store.EffectWriter;
import io.epona.protocol.ErrorCode;
import java.util.function.Consumer;

/** Answers what clients ask for: at once, or when all that was written until then is durable. Event loop only. */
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

    /** For the validation phase of requests that change something. */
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

    /** Runs a task when all that was written until now is durable. */
    public void whenDurable(Runnable task) {
        confirmations.addTask(effects.lastPosition(), task);
    }

    /** Likewise, for what nobody waits for. */
    void later(Runnable task) {
        confirmations.addLater(effects.lastPosition(), task);
    }

    /** Tells a client when all that was written until now is durable; one that has resumed meanwhile asks again. */
    public void whenDurable(Connection connection, Consumer<Peer> answer) {
        int generation = connection.generation();
        whenDurable(() -> {
            if (connection.generation() == generation) {
                connection.tell(answer);
            }
        });
    }

    /** Likewise, for what has no other answer than that it is done. */
    public void doneWhenDurable(Connection connection, long request) {
        whenDurable(connection, peer -> frames.done(peer, request));
    }

    /** It is done, and nothing has to be durable for it. */
    public void done(Connection connection, long request) {
        connection.tell(peer -> frames.done(peer, request));
    }

    /** It cannot be done. */
    public void refuse(Connection connection, long request, RefusedException reason) {
        refuse(connection, request, reason.code(), reason.getMessage());
    }

    /** It cannot be done. */
    public void refuse(Connection connection, long request, ErrorCode code, String reason) {
        connection.tell(peer -> frames.refused(peer, request, code, reason));
    }
}
