/**
 * Probes of the benchmark machine: its description, its disk and loopback limits, and the resource usage of processes.
 * Reads {@code /proc} where available.
 */
package io.epona.perf.machine;
