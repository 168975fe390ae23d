/**
 * The providers under test: creating their {@code ConnectionFactory} or driver, fetching their jars, and starting their
 * brokers as child processes. {@link io.epona.perf.provider.PresetRegistry} lists the built-in providers; any other is
 * specified by class name or JNDI name.
 *
 * <p>Start with {@link io.epona.perf.provider.BenchmarkTarget}.
 */
package io.epona.perf.provider;
