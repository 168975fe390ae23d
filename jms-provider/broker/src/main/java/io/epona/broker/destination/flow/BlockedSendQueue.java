package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * The sends and commits of one session that are blocked because the destination of the first is full or paused. They
 * are retried in order as soon as possible. An operation is rejected when the send timeout has passed since it arrived
 * and since one before it last proceeded, so a pipeline of any length may follow a slow consumer. Event loop only.
 */
public final class BlockedSendQueue {
    /** The send timeout for clients that do not specify one. */
    private static final int DEFAULT_TIMEOUT_MS = 20_000;

    private final BrokerEventLoop loop;
    private final SendGateWaiters waiters;
    private final Queue<TimedOperation> operations = new ArrayDeque<>(1);
    private final Runnable attempt = this::onOpen;
    private long timeoutMs;

    /** When the queue last became non-empty, or moved on because its destination accepted a message. */
    private long progressNs;
    /** The gate that the first operation waits for. */
    private DestinationSendGate closed;

    private BrokerEventLoop.Timer timer;

    BlockedSendQueue(BrokerEventLoop loop, SendGateWaiters waiters) {
        this.loop = loop;
        this.waiters = waiters;
    }

    /** A blocked send or commit. */
    public interface BlockedOperation {
        /** Tries to send or commit. Returns the gate that still blocks the operation, or null if it is done. */
        DestinationSendGate attempt();

        /** Rejects the operation because it has timed out. */
        void reject(DestinationSendGate gate, long waitedMs);

        /** Discards the operation: the client has closed the session or will resend it. */
        void drop();

        /** Adds the operation's message references, if any, to the audit. */
        default void audit(ReferenceCountCheck check) {}
    }

    private record TimedOperation(BlockedOperation operation, long sinceNs) {}

    /** @param newTimeoutMs the client's send timeout; 0 for none, negative for the default */
    public void begin(long newTimeoutMs) {
        clear();
        timeoutMs = newTimeoutMs < 0 ? DEFAULT_TIMEOUT_MS : newTimeoutMs;
    }

    public boolean isEmpty() {
        return operations.isEmpty();
    }

    /** @param gate the gate that blocks the operation; ignored unless the queue is empty */
    public void add(BlockedOperation operation, DestinationSendGate gate) {
        operations.add(new TimedOperation(operation, loop.nanoTime()));
        if (operations.size() == 1) {
            progressNs = operations.element().sinceNs();
            await(gate);
        }
    }

    private void await(DestinationSendGate gate) {
        closed = gate;
        waiters.await(closed, attempt, true);
        if (timeoutMs > 0 && !gate.isForRead()) {
            timer = loop.schedule(Math.max(0, timeoutMs - waitedMs()), this::rejectFirst);
        }
    }

    private long waitedMs() {
        long nowNs = loop.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(
                Math.min(nowNs - progressNs, nowNs - operations.element().sinceNs()));
    }

    /** Called when the destination accepts messages again. Other producers may have refilled it meanwhile. */
    private void onOpen() {
        progressNs = closed.isForRead() ? loop.nanoTime() : progressNs;
        closed = null;
        proceed(true);
    }

    /**
     * Retries the blocked operations although their gate has not opened. The first one gives up its turn among the
     * gate's waiters.
     */
    public void retry() {
        proceed(true);
    }

    /** @param isProgress false after a timeout, which must not extend the wait of the operations behind it */
    private void proceed(boolean isProgress) {
        boolean hasDiskStalled = closed != null && closed.isBrief();
        stopWaiting();
        while (!operations.isEmpty()) {
            DestinationSendGate gate = operations.element().operation().attempt();
            if (gate != null) {
                if (gate.isBrief() && !hasDiskStalled) {
                    // An operation that has spent its timeout behind others must not fail for the next fsync.
                    progressNs = loop.nanoTime();
                }
                await(gate);
                return;
            }
            operations.remove();
            progressNs = isProgress ? loop.nanoTime() : progressNs;
        }
    }

    /** Rejects, in order, every operation that cannot proceed now. Called when there is no memory to queue more. */
    public void rejectAllBlocked() {
        while (!operations.isEmpty()) {
            rejectFirst();
        }
    }

    private void rejectFirst() {
        DestinationSendGate gate = closed;
        long waitedMs = waitedMs();
        operations.remove().operation().reject(gate, waitedMs);
        proceed(false);
    }

    private void stopWaiting() {
        if (closed != null) {
            waiters.forget(closed, attempt);
            closed = null;
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    public void clear() {
        stopWaiting();
        operations.forEach(held -> held.operation().drop());
        operations.clear();
    }

    public void audit(ReferenceCountCheck check) {
        operations.forEach(held -> held.operation().audit(check));
    }
}
