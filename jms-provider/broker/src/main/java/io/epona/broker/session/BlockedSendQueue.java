package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.store.ReferenceCountCheck;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The sends and commits of one session that are blocked because the destination of the first is full or paused. They
 * are retried in order as soon as possible, and rejected after the send timeout. Event loop only.
 */
final class BlockedSendQueue {
    /** The send timeout for clients that do not specify one. */
    private static final int DEFAULT_TIMEOUT_MS = 20_000;

    private final BrokerEventLoop loop;
    private final Queue<TimedOperation> operations = new ArrayDeque<>(1);
    private final Runnable attempt = this::onOpen;
    private long timeoutMs;
    /** The intake that the first operation waits for. */
    private DestinationSendGate closed;

    private BrokerEventLoop.Timer timer;

    BlockedSendQueue(BrokerEventLoop loop) {
        this.loop = loop;
    }

    /** A blocked send or commit. */
    interface BlockedOperation {
        /** Tries to send or commit. Returns the intake that still blocks the operation, or null if it is done. */
        DestinationSendGate attempt();

        /** Rejects the operation because it has timed out. */
        void reject(DestinationSendGate obstacle, long waitedMs);

        /** Discards the operation: the client has closed the session or will resend it. */
        void drop();

        /** Adds the operation's message references, if any, to the audit. */
        default void audit(ReferenceCountCheck audit) {}
    }

    private record TimedOperation(BlockedOperation step, long sinceNs) {}

    /** @param newTimeoutMs the client's send timeout; 0 for none, negative for the default */
    void begin(long newTimeoutMs) {
        clear();
        timeoutMs = newTimeoutMs < 0 ? DEFAULT_TIMEOUT_MS : newTimeoutMs;
    }

    boolean isEmpty() {
        return operations.isEmpty();
    }

    /** @param obstacle the intake that blocks the operation; ignored unless the queue is empty */
    void add(BlockedOperation step, DestinationSendGate obstacle) {
        operations.add(new TimedOperation(step, loop.nanoTime()));
        if (operations.size() == 1) {
            await(obstacle);
        }
    }

    private void await(DestinationSendGate obstacle) {
        closed = obstacle;
        closed.awaitDecision(attempt);
        if (timeoutMs > 0) {
            timer = loop.schedule(Math.max(0, timeoutMs - waitedMs()), this::rejectFirst);
        }
    }

    private long waitedMs() {
        return TimeUnit.NANOSECONDS.toMillis(
                loop.nanoTime() - operations.element().sinceNs());
    }

    /** Called when the destination accepts messages again. Other producers may have refilled it meanwhile. */
    private void onOpen() {
        closed = null;
        proceed();
    }

    private void proceed() {
        stopWaiting();
        while (!operations.isEmpty()) {
            DestinationSendGate obstacle = operations.element().step().attempt();
            if (obstacle != null) {
                await(obstacle);
                return;
            }
            operations.remove();
        }
    }

    /** Rejects, in order, every operation that cannot proceed now. Called when there is no memory to queue more. */
    void rejectAllBlocked() {
        while (!operations.isEmpty()) {
            rejectFirst();
        }
    }

    private void rejectFirst() {
        DestinationSendGate obstacle = closed;
        long waitedMs = waitedMs();
        operations.remove().step().reject(obstacle, waitedMs);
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
        operations.forEach(held -> held.step().drop());
        operations.clear();
    }

    void audit(ReferenceCountCheck audit) {
        operations.forEach(held -> held.step().audit(audit));
    }
}
