package io.epona.testing;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.reflect.Constructor;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.PreInterruptCallback;
import org.junit.jupiter.api.extension.PreInterruptContext;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Writes a {@link TestHangReport} when a test times out. JUnit times test and life-cycle methods; this applies the same
 * default to constructors and dynamic tests, which JUnit leaves out.
 */
public final class TimeoutGuard implements PreInterruptCallback, InvocationInterceptor {
    /** Called by the service loader. */
    public TimeoutGuard() {}

    /** Parses a duration as JUnit's settings have it, in seconds, minutes or hours: {@code 3m}. */
    static Duration parse(String duration) {
        return Duration.parse("PT" + duration.replace(" ", ""));
    }

    @Override
    public void beforeThreadInterrupt(PreInterruptContext interrupt, ExtensionContext context) {
        TestHangReport.dumpAndKill(describe(context));
    }

    @Override
    public <T> T interceptTestClassConstructor(
            Invocation<T> invocation, ReflectiveInvocationContext<Constructor<T>> call, ExtensionContext context) {
        return withTimeout(invocation, context);
    }

    @Override
    public void interceptDynamicTest(
            Invocation<Void> invocation, DynamicTestInvocationContext call, ExtensionContext context) {
        withTimeout(invocation, context);
    }

    private static <T> T withTimeout(Invocation<T> invocation, ExtensionContext context) {
        Duration timeout = parse(context.getConfigurationParameter(Timeout.DEFAULT_TIMEOUT_PROPERTY_NAME)
                .orElseThrow());
        // JUnit asks for the message on a timeout only, and before it interrupts the thread.
        return assertTimeoutPreemptively(timeout, invocation::proceed, () -> {
            TestHangReport.dumpAndKill(describe(context));
            return context.getDisplayName();
        });
    }

    private static String describe(ExtensionContext context) {
        if (context.getTestClass().isEmpty()) {
            return "test=" + context.getDisplayName();
        }
        return "test=" + context.getRequiredTestClass().getSimpleName()
                + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
    }
}
