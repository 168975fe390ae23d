/**
 * The result of a measurement, as values and as JSON with everything needed to reproduce it. Provider-neutral and
 * independent of JMS. {@link io.epona.perf.result.BenchmarkResult} is the root.
 */
package io.epona.perf.result;
