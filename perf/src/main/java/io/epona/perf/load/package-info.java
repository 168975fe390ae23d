/**
 * The load generator: producers, consumers, send schedules, latency recording, and verification that every message
 * arrived once and in order. {@link io.epona.perf.load.LoadMeasurement} coordinates a measurement; each producer and
 * consumer has its own thread and connection. The package reaches providers through
 * {@link io.epona.perf.driver.BenchmarkDriver}.
 */
package io.epona.perf.load;
