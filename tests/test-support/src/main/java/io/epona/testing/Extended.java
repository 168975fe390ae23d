package io.epona.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Moves a test class or method from {@code mvn verify} to the second tier, {@code .ci/run}. It is for a test that
 * should check every change, but is slow, or needs root or another program.
 */
@Tag("extended")
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Extended {}
