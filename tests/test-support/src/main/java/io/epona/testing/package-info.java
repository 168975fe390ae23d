/**
 * Guards every test run: timeouts, failures outside the test's own thread, and progress output. JUnit finds the
 * extensions and listeners as services, so a module only needs this artifact as a test dependency.
 *
 * <p>Start with {@link io.epona.testing.TimeoutGuard} and {@link io.epona.testing.BackgroundFailureGuard}.
 */
package io.epona.testing;
