package io.epona.gateway;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends a protocol's heartbeats on an idle socket, and detects a silent client. Event loop only. */
final class SocketHeartbeats {
    private static final int CHECKS_PER_TIMEOUT = 4;

    private final GatewaySocket socket;
    private final List<Future<?>> timers = new ArrayList<>(2);
    private boolean hasWritten;
    /**
     * Silence is counted in checks, not by the clock. After a pause of the broker, such as a garbage collection, a
     * check may run before the socket is read, and the whole pause then counts as one.
     */
    private int silentChecks;

    SocketHeartbeats(GatewaySocket socket) {
        this.socket = socket;
    }

    /** See {@link GatewaySocket#startHeartbeats}. */
    void start(long sendIntervalMs, Runnable send, long timeoutMs) {
        onRead();
        if (sendIntervalMs > 0) {
            // A write just after a check suppresses the next heartbeat, so the checks come twice as often.
            every(sendIntervalMs / 2, () -> {
                if (!hasWritten && socket.isWritable()) {
                    send.run();
                    socket.requestFlush();
                }
                hasWritten = false;
            });
        }
        if (timeoutMs > 0) {
            every((timeoutMs + CHECKS_PER_TIMEOUT - 1) / CHECKS_PER_TIMEOUT, () -> {
                if (!socket.isReading()) {
                    // Backpressure makes a live client seem silent.
                    onRead();
                } else if (++silentChecks > CHECKS_PER_TIMEOUT) {
                    socket.endInput(new CoreError(ErrorCode.PEER_SILENT, "nothing received: silentMs=" + timeoutMs));
                }
            });
        }
    }

    private void every(long intervalMs, Runnable task) {
        long delayMs = Math.max(1, intervalMs);
        timers.add(socket.channel()
                .eventLoop()
                .scheduleWithFixedDelay(() -> socket.core().guard(task), delayMs, delayMs, TimeUnit.MILLISECONDS));
    }

    void onRead() {
        silentChecks = 0;
    }

    void onWrite() {
        hasWritten = true;
    }

    void stop() {
        timers.forEach(timer -> timer.cancel(false));
    }
}
