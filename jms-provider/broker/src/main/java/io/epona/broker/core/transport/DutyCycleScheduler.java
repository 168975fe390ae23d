package io.epona.broker.core.transport;

import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Schedules duty cycles while there is work, and lets the event loop read the sockets between consecutive cycles. Plain
 * tasks would all run before the next read, so senders would wait until the whole backlog is delivered. Event loop
 * only.
 */
final class DutyCycleScheduler {
    private final EventLoop loop;
    private final Runnable end;
    private final Runnable requested = this::endRequested;
    private boolean isRequested;
    private boolean isEnding;

    /** @param end ends a cycle; must not throw */
    DutyCycleScheduler(EventLoop loop, Runnable end) {
        this.loop = loop;
        this.end = end;
    }

    /** Schedules the end of another cycle. */
    void request() {
        request(isEnding);
    }

    /** Like {@link #request}, and lets the event loop read the sockets first. */
    void requestAfterSockets() {
        request(true);
    }

    private void request(boolean isAfterSockets) {
        if (!isRequested) {
            isRequested = true;
            if (isAfterSockets) {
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

    /** Ends a cycle immediately. */
    void end() {
        isEnding = true;
        end.run();
        isEnding = false;
    }
}
