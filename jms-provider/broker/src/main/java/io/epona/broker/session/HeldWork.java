package io.epona.broker.session;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.destination.Intake;
import io.epona.broker.store.StateAudit;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * What the client of a session has sent and has to wait, because the destination of the first of it is full or paused. It is done
 * in its order as soon as that is possible; what has waited for too long is refused. Event loop only.
 */
final class HeldWork {
    /** So long clients wait that do not say how long. */
    private static final int USUAL_PATIENCE_MS = 20_000;

    private final BrokerLoop loop;
    private final Queue<Held> line = new ArrayDeque<>(1);
    private final Runnable attempt = this::onOpen;
    private long patienceMs;
    /** What the first one waits for. */
    private Intake closed;

    private BrokerLoop.Timer timer;

    HeldWork(BrokerLoop loop) {
        this.loop = loop;
    }

    /** A message or the end of a transaction. */
    interface Step {
        /** Tries to send or commit; what stands in the way, null if it is done. */
        Intake attempt();

        /** It has waited for too long. */
        void refuse(Intake obstacle, long waitedMs);

        /** The client does not want it any more, or says it again. */
        void drop();

        /** Adds the references that it holds, if any. */
        default void audit(StateAudit audit) {}
    }

    private record Held(Step step, long sinceNs) {}

    /** @param newPatienceMs how long the client wants to wait; 0 for no limit, negative if it does not say so */
    void begin(long newPatienceMs) {
        clear();
        patienceMs = newPatienceMs < 0 ? USUAL_PATIENCE_MS : newPatienceMs;
    }

    boolean isEmpty() {
        return line.isEmpty();
    }

    /** @param obstacle what it waits for, if it is the first one */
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

    /** The destination takes messages again, or has taken others in the meantime. */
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

    /** There is no memory to wait any longer: rejects, in order, all that cannot be done now. */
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
