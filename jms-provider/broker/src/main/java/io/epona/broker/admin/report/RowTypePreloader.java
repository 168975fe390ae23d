package io.epona.broker.admin.report;

import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.report.ReportType;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Derives the columns of all reports on a short-lived thread. That reflection takes tens of milliseconds in a new JVM,
 * for which the first report would otherwise stall the event loop. The results are shared, so only the first broker
 * starts a thread. Thread-safe.
 */
public final class RowTypePreloader {
    private static final long CLOSE_TIMEOUT_MS = 5_000;
    private static final AtomicBoolean IS_STARTED = new AtomicBoolean();

    private volatile Thread thread;

    /** Returns at once. */
    public void start() {
        if (IS_STARTED.compareAndSet(false, true)) {
            Thread loading = new Thread(RowTypePreloader::preload, "epona-report-types");
            loading.setDaemon(true);
            loading.start();
            thread = loading;
        }
    }

    private static void preload() {
        for (ReportType<?> type : ReportType.ALL) {
            type.rowType().names();
        }
    }

    /** Waits for the thread to exit. It is not interrupted, since that makes some class loaders fail. */
    public void close() {
        Thread loading = thread;
        if (loading == null) {
            return;
        }
        try {
            loading.join(CLOSE_TIMEOUT_MS);
            if (loading.isAlive()) {
                WaitTimeouts.warn("rowTypePreloaderExit", CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
