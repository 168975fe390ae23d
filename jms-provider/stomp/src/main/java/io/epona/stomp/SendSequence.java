package io.epona.stomp;

import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreSession;
import java.util.ArrayDeque;

/**
 * A connection's sends outside transactions, and the effects of other frames that must not happen if an earlier send
 * fails. Sends are pipelined, and those that succeed are a prefix.
 */
final class SendSequence {
    private static final int STEP_BYTES = 64;

    private final CoreConnection core;
    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    /** Null before the first send. */
    private CoreSession session;

    private long sentCount;
    private long succeededCount;

    private record Step(long sendsBefore, Runnable task) {}

    SendSequence(CoreConnection core) {
        this.core = core;
    }

    /** Must not be called after a send has failed. */
    void send(byte[] message, Completion outcome) {
        if (session == null) {
            session = core.openSession(CoreSession.Mode.STOP_AT_FIRST_ERROR);
        }
        sentCount++;
        session.send(message, error -> {
            if (error == null) {
                succeededCount++;
            }
            outcome.done(error);
            runDueSteps();
        });
    }

    /** Whether all sends so far have succeeded, and the tasks that waited for them have run. */
    boolean haveSucceeded() {
        return succeededCount == sentCount && steps.isEmpty();
    }

    /** Runs a task once all sends so far have succeeded, and never if one fails. Tasks keep their order. */
    void afterSuccess(Runnable task) {
        if (haveSucceeded()) {
            task.run();
        } else {
            steps.add(new Step(sentCount, task));
        }
    }

    private void runDueSteps() {
        while (!steps.isEmpty() && steps.element().sendsBefore() <= succeededCount) {
            steps.remove().task().run();
        }
    }

    /** Runs a task once every send has succeeded, failed or been discarded. */
    void whenComplete(Runnable task) {
        if (session == null) {
            task.run();
        } else {
            session.whenIdle(task);
        }
    }

    long heldBytes() {
        return (long) STEP_BYTES * steps.size();
    }
}
