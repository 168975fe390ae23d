package io.epona.jms.send;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.SendBatch;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.loop.FrameBufferPool;

/**
 * Bounds the frames of a session that its socket has not taken yet. Credit alone would allow a window for each of any
 * number of sessions. Guarded by the session lock.
 *
 * <p>While the process is over its budget for frames, a session writes a small allowance and then waits until that has
 * left. It never waits for the memory of others, so a stalled broker or a large message stops only its own senders.
 */
final class UnsentFrameLimit {
    private static final int ALLOWANCE = 64 * 1024;

    private final FrameWriter writer;
    private final SessionLock lock;

    /** The bytes that the session has written since it last waited. */
    private long writtenBytes;

    /** Identifies the frame that the session waits for; null if there is none. */
    private Object awaited;

    UnsentFrameLimit(FrameWriter writer, SessionLock lock) {
        this.writer = writer;
        this.lock = lock;
    }

    boolean isReached() {
        return awaited != null;
    }

    /** Counts a message that has joined an open frame. */
    void onAppended(int length) {
        writtenBytes += length;
    }

    /** Counts a new frame, which may get a buffer of its own, and passes it to {@link FrameWriter#send}. */
    int send(int session, SendBatch batch, boolean isAwaited) {
        writtenBytes += Math.max(batch.first().length(), FrameBufferPool.MIN_LENGTH);
        if (writtenBytes < ALLOWANCE || !writer.isOverBudget()) {
            return writer.send(session, batch, isAwaited, lock);
        }
        Object frame = new Object();
        int length = writer.send(session, batch, isAwaited, lock, () -> onSent(frame));
        awaited = frame;
        return length;
    }

    private void onSent(Object frame) {
        lock.lock();
        try {
            if (awaited == frame) {
                reset();
                lock.signalResponse();
            }
        } finally {
            lock.unlock();
        }
    }

    /** The session's frames have left, or were dropped with their link. */
    void reset() {
        awaited = null;
        writtenBytes = 0;
    }
}
