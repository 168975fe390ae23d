package io.epona.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Fails the running test if any thread dies of an exception, or if {@link TestLogFailureDetector} sees a failure in a
 * log. A failure between two tests is charged to the next one, or to the class. Thread-safe.
 */
public final class BackgroundFailureGuard implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final int FAILURE_LIMIT = 20;

    /** One for the JVM, since JUnit may create this extension again for each class. */
    private static final BlockingQueue<Failure> FAILURES = new LinkedBlockingQueue<>(FAILURE_LIMIT);

    private record Failure(String thread, Throwable cause) {}

    /** Called by the service loader. */
    public BackgroundFailureGuard() {}

    @Override
    public void beforeAll(ExtensionContext context) {
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, cause) -> FAILURES.offer(new Failure(thread.getName(), cause)));
        TestLogFailureDetector.install();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        check(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        check(context);
    }

    private void check(ExtensionContext context) {
        TestLogFailureDetector.awaitPendingLines();
        List<Failure> found = new ArrayList<>();
        FAILURES.drainTo(found);
        Optional<ExpectsBackgroundFailure> expected = AnnotationSupport.findAnnotation(
                        context.getElement(), ExpectsBackgroundFailure.class)
                .or(() -> AnnotationSupport.findAnnotation(context.getTestClass(), ExpectsBackgroundFailure.class));
        expected.ifPresent(
                text -> found.removeIf(each -> each.cause().toString().contains(text.value())));
        if (found.isEmpty()) {
            return;
        }
        Failure first = found.remove(0);
        AssertionError error = new AssertionError(
                "background failure: thread=" + first.thread() + " cause=" + first.cause(), first.cause());
        found.forEach(each -> error.addSuppressed(each.cause()));
        throw error;
    }
}
