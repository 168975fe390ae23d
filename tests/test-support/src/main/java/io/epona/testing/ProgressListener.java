package io.epona.testing;

import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a line when a test JVM starts, when a slow class ends, when a test fails or is skipped, and each minute while
 * a class runs. Records each class's {@link ClassTime}. Confined to the launcher's thread.
 */
public final class ProgressListener implements TestExecutionListener {
    private static final long SLOW_S = 5;
    private static final long REMINDER_S = 60;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(TestDaemonThreads.named("test-progress"));

    private boolean isStarted;
    /** The top-level class that runs, or null. */
    private TestIdentifier running;

    private ScheduledFuture<?> reminder;
    private ScheduledFuture<?> sampling;
    private CpuMeter cpu;
    private long startNs;
    private int testCount;

    /** Called by the service loader. */
    public ProgressListener() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (!isStarted) {
            isStarted = true;
            MavenConsole.println("running tests: pid=" + ProcessHandle.current().pid());
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (running == null && test.getSource().orElse(null) instanceof ClassSource) {
            long nowNs = System.nanoTime();
            running = test;
            startNs = nowNs;
            testCount = 0;
            cpu = new CpuMeter();
            sampling = timer.scheduleWithFixedDelay(cpu::sample, 1, 1, TimeUnit.SECONDS);
            reminder = timer.scheduleAtFixedRate(
                    () -> MavenConsole.println(
                            test.getDisplayName() + " still running after " + secondsSince(nowNs) + " s"),
                    REMINDER_S,
                    REMINDER_S,
                    TimeUnit.SECONDS);
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        String prefix = running == null ? "" : running.getDisplayName() + " ";
        MavenConsole.println(prefix + "skipped: " + test.getLegacyReportingName() + ": " + reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (running == null) {
            return;
        }
        testCount += test.isTest() ? 1 : 0;
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            String replay = Seeds.lastReplayOption();
            MavenConsole.println(running.getDisplayName() + " FAILED: " + test.getLegacyReportingName()
                    + (replay == null ? "" : ", last seed: " + replay));
        } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
        }
        if (test.equals(running)) {
            finishClass();
        }
    }

    private void finishClass() {
        reminder.cancel(false);
        sampling.cancel(false);
        Seeds.forget();
        TestIdentifier finished = running;
        running = null;
        ClassTime time = new ClassTime(
                ((ClassSource) finished.getSource().orElseThrow()).getClassName(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs),
                cpu.elapsedMs());
        long seconds = secondsSince(startNs);
        if (seconds >= SLOW_S) {
            MavenConsole.println(finished.getDisplayName() + " took " + seconds + " s: tests=" + testCount
                    + " cpuSeconds=" + TimeUnit.MILLISECONDS.toSeconds(time.cpuMs()));
        }
        time.appendTo(Path.of("target", "surefire-reports"));
    }

    private static long secondsSince(long timeNs) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - timeNs);
    }
}
