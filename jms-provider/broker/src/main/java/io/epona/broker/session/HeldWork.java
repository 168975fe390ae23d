package io.epona.broker.session;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.destination.Intake;
import io.epona.broker.store.StateAudit;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The sends and commits of one session that are blocked because the destination of the first is full or paused. They
 * are retried in order as soon as possible, and rejected after the send timeout. Event loop only.
 */
final class HeldWork {
    /** The send timeout for clients that do not specify one. */
    private static final int USUAL_PATIENCE_MS = 20_000;

    private final BrokerLoop loop;
    private final Queue<Held> line = new ArrayDeque<>(1);
    private final Runnable attempt = this::onOpen;
    private long patienceMs;
    /** The intake that the first operation waits for. */
    private Intake closed;

    private BrokerLoop.Timer timer;

    HeldWork(BrokerLoop loop) {
        this.loop = loop;
    }

    /** A blocked send or commit. */
    interface Step {
        /** Tries to send or commit. Returns the intake that still blocks the operation, or null if it is done. */
        Intake attempt();

        /** Rejects the operation because it has timed out. */
        void refuse(Intake obstacle, long waitedMs);

        /** Discards the operation: the client has closed the session or will resend it. */
        void drop();

        /** Adds the operation's message references, if any, to the audit. */
        default void audit(StateAudit audit) {}
    }

    private record Held(Step step, long sinceNs) {}

    /** @param newPatienceMs the client's send timeout; 0 for none, negative for the default */
    void begin(long newPatienceMs) {
        clear();
        patienceMs = newPatienceMs < 0 ? USUAL_PATIENCE_MS : newPatienceMs;
    }

    boolean isEmpty() {
        return line.isEmpty();
    }

    /** @param obstacle the intake that blocks the operation; ignored unless the queue is empty */
    void add(Step step, Intake obstacle) {
        line.add(new Held(step, loop.nanoTime()));
        if (line.size() == 1) {
            await(obstacle);
        }
    }

    private void await(Intake obstacle) {
        closed = obstacle;
        closed.awaitDecision(attempt);
        if (patienceMs > 0) {
            timer = loop.schedule(Math.max(0, patienceMs - waitedMs()), this::giveUp);
        }
    }

    private long waitedMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - line.element().sinceNs());
    }

    /** Called when the destination accepts messages again. Other producers may have refilled it meanwhile. */
    private void onOpen() {
        closed = null;
        proceed();
    }

    private void proceed() {
        stopWaiting();
        while (!line.isEmpty()) {
            Intake obstacle = line.element().step().attempt();
            if (obstacle != null) {
                await(obstacle);
                return;
            }
            line.remove();
        }
    }

    /** Rejects, in order, every operation that cannot proceed now. Called when there is no memory to queue more. */
    void giveUpAll() {
        while (!line.isEmpty()) {
            giveUp();
        }
    }

    private void giveUp() {
        Intake obstacle = closed;
        long waitedMs = waitedMs();
        line.remove().step().refuse(obstacle, waitedMs);
        proceed();
    }

    private void stopWaiting() {
        if (closed != null) {
            closed.forget(attempt);
            closed = null;
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    void clear() {
        stopWaiting();
        line.forEach(held -> held.step().drop());
        line.clear();
    }

    void audit(StateAudit audit) {
        line.forEach(held -> held.step().audit(audit));
    }
}
