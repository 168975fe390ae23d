/**
 * Workload definitions: producers, consumers, destinations, messages, rate and duration, as immutable values
 * independent of JMS. {@link io.epona.perf.workload.BenchmarkWorkload} is the root, and {@link
 * io.epona.perf.workload.MessagePlan} derives each message's attributes from it.
 */
package io.epona.perf.workload;
