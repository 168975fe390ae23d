package io.epona.ra.inbound;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Signals that a bean is being stopped, and paces its retries until then. Thread-safe. */
final class MdbStopSignal {
    private static final long RETRY_INTERVAL_MS = 2_000;

    private final CountDownLatch latch = new CountDownLatch(1);

    private final Runnable undeploymentCheck;

    /** @param undeploymentCheck requests the stop if the server has undeployed the bean without saying so */
    MdbStopSignal(Runnable undeploymentCheck) {
        this.undeploymentCheck = undeploymentCheck;
    }

    /** Called when a delivery has failed, which may be the only sign of an undeployment. */
    void onFailure() {
        undeploymentCheck.run();
    }

    void request() {
        latch.countDown();
    }

    boolean isRequested() {
        return latch.getCount() == 0;
    }

    /** Waits for the retry interval; returns false if the bean is stopped or the thread is interrupted. */
    boolean awaitRetry() {
        undeploymentCheck.run();
        try {
            return !latch.await(RETRY_INTERVAL_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
