package io.epona.protocol.loop;

import io.epona.shaded.io.netty.channel.EventLoop;

/** The client's view of its event loop. {@link ClientEventLoop} is the real one, and describes the methods. */
public interface ClientLoop extends EventLoop {
    /** See {@link LoopClock}. Any thread. */
    default long nowNs() {
        return LoopClock.nanoTime(this);
    }

    /** See {@link ClientEventLoop#frameMemory}. */
    FrameBufferPool frameMemory();

    /** Takes what escapes the client's own code. */
    LoopFailures failures();

    /** Like {@link #execute}, but the task may not run before {@link #wakeUp} is called. Any thread. */
    void lazyExecute(Runnable task);

    /** Wakes the loop, so that it runs its queued tasks. Any thread. */
    void wakeUp();

    /** See {@link ClientEventLoop#busyPoll}. */
    BusyPoll busyPoll();

    /** See {@link ClientEventLoop#tryBorrow}. */
    boolean tryBorrow();

    /** See {@link ClientEventLoop#runBorrowed}. */
    void runBorrowed(long timeoutNs);

    /** See {@link ClientEventLoop#beginWait}. */
    void beginWait();

    /** See {@link ClientEventLoop#endWait}. */
    void endWait(boolean hasResponse);

    /** See {@link ClientEventLoop#end}. */
    void end();
}
