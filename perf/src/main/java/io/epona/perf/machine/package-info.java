/**
 * Probes of the benchmark machine: its description, its disk and loopback limits, and the resource usage of processes.
 * Reads {@code /proc} where available.
 *
 * <p>Start with {@link io.epona.perf.machine.ProcessResourceUsage}.
 */
package io.epona.perf.machine;
