package io.epona.server.cli;

import io.epona.server.shell.CliExitCode;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Handles the signals of a broker's process, from before the broker exists. Thread-safe.
 *
 * <p>A JVM that is terminated by a signal exits with 143 or 130 regardless of its shutdown hooks, which systemd and
 * most supervisors report as a failure. The hook therefore halts the process with the broker's own exit code.
 */
final class BrokerSignals implements Runnable {
    /**
     * How long a stop waits for a broker that is starting. A longer recovery is abandoned, which is as safe as a crash.
     */
    private static final long START_LIMIT_MS = 2_000;

    private final Thread hook = new Thread(this, "epona-stop");
    private final CountDownLatch started = new CountDownLatch(1);
    private volatile BrokerShutdown shutdown;

    /** Null until the broker has started. */
    private Runnable reload;

    private boolean isReloadPending;

    /**
     * Takes over SIGTERM, SIGINT and SIGHUP. Loads as few classes as possible, since they are fatal until it returns.
     */
    void install() {
        Runtime.getRuntime().addShutdownHook(hook);
        SighupHandler.install(this::onHangUp);
    }

    /** Directs the signals to a broker that has started, including those that have arrived so far. */
    synchronized void attach(BrokerShutdown newShutdown, Runnable newReload) {
        shutdown = newShutdown;
        reload = newReload;
        started.countDown();
        if (isReloadPending) {
            reload.run();
        }
    }

    private synchronized void onHangUp() {
        isReloadPending = reload == null;
        if (reload != null) {
            reload.run();
        }
    }

    /** Leaves the exit code to the caller. Does not return after a signal, because the hook then halts the process. */
    void release() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is already shutting down.
            awaitHalt();
        }
    }

    private void awaitHalt() {
        try {
            hook.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Shuts the broker down gracefully, but leaves the process running. */
    void stop() {
        if (awaitStart()) {
            shutdown.close().run();
        }
    }

    /** The shutdown hook. */
    @Override
    public void run() {
        if (awaitStart()) {
            shutdown.close().run();
            Runtime.getRuntime().halt(shutdown.report());
        }
        System.out.println(BrokerShutdown.STOPPED);
        Runtime.getRuntime().halt(CliExitCode.OK);
    }

    private boolean awaitStart() {
        try {
            return started.await(START_LIMIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
