package io.epona.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test, or a class of tests, that provokes an uncaught exception or a timed-out wait on purpose. See
 * {@link BackgroundFailureGuard}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface ExpectsBackgroundFailure {
    /**
     * Text that the exception's class name or message, or the log line, contains. Other failures still fail the test.
     */
    String value();
}
