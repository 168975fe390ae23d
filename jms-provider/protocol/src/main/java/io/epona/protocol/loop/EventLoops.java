package io.epona.protocol.loop;

import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;

/** Creates client event loops, and submits tasks to loops that may have shut down. Thread-safe. */
public final class EventLoops {
    static {
        NettyDefaults.install();
    }

    private EventLoops() {}

    /** Creates a client event loop with a daemon thread of this name. The caller shuts it down. */
    public static ClientEventLoop newClientLoop(String threadName) {
        return new ClientEventLoop(threadName);
    }

    /** Submits a task to an event loop; returns false if the loop has shut down. */
    public static boolean execute(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
