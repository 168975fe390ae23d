/**
 * Measures how a backlog drains that is not in the page cache, and how long other clients wait meanwhile.
 *
 * <p>Start with {@link io.epona.perf.backlog.ColdBacklogBenchmark}.
 */
package io.epona.perf.backlog;
