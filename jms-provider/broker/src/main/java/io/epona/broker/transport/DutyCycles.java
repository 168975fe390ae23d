package io.epona.broker.transport;

import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Ends duty cycles, one after the other while there is work. Sockets are read before a cycle that follows another. As a plain
 * task it would run before that, and so would those that follow it: who sends would wait until all that is queued has been
 * handed out. Event loop only.
 */
final class DutyCycles {
    private final EventLoop loop;
    private final Runnable end;
    private final Runnable requested = this::endRequested;
    private boolean isRequested;
    private boolean isEnding;

    /** @param end ends a cycle; does not throw */
    DutyCycles(EventLoop loop, Runnable end) {
        this.loop = loop;
        this.end = end;
    }

    /** Has another cycle end soon. */
    void request() {
        if (!isRequested) {
            isRequested = true;
            if (isEnding) {
                loop.schedule(requested, 0, TimeUnit.NANOSECONDS);
            } else {
                loop.execute(requested);
            }
        }
    }

    private void endRequested() {
        isRequested = false;
        end();
    }

    /** Ends one at once. */
    void end() {
        isEnding = true;
        end.run();
        isEnding = false;
    }
}
