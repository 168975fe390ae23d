package io.epona.testing;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Halts a test JVM that outlives {@code epona.test.forkTimeout}, after a {@link TestHangReport}. This covers what no
 * test timeout does: static initializers, argument sources, extensions and shutdown hooks. However the JVM exits, its
 * children are killed.
 */
public final class ForkDeadline implements TestExecutionListener {
    private static final String TIMEOUT = "epona.test.forkTimeout";
    private static final int EXIT_CODE = 124;

    private boolean isArmed;

    /** Called by the service loader, also in Maven's own JVM, which only discovers tests. */
    public ForkDeadline() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (isArmed) {
            return;
        }
        isArmed = true;
        Runtime.getRuntime().addShutdownHook(new Thread(TestChildProcesses::kill, "kill-children"));
        plan.getConfigurationParameters().get(TIMEOUT, TimeoutGuard::parse).ifPresent(ForkDeadline::arm);
    }

    private static void arm(Duration timeout) {
        Executors.newSingleThreadScheduledExecutor(TestDaemonThreads.named("fork-deadline"))
                .schedule(() -> halt(timeout), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void halt(Duration timeout) {
        try {
            TestHangReport.dumpAndKill("test JVM, which is halted: " + TIMEOUT + "=" + timeout.toSeconds() + "s");
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }
}
