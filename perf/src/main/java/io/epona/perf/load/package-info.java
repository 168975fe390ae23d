/**
 * The load generator: producers, consumers, send schedules, latency recording, and verification that every message
 * arrived once and in order. {@link io.epona.perf.load.BenchmarkLoadRun} coordinates a run; each producer and consumer has its
 * own thread and connection. The package is provider-neutral and uses only {@code jakarta.jms}.
 */
package io.epona.perf.load;
