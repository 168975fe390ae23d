/**
 * Measures backlogs: {@link io.epona.perf.backlog.ColdBacklogBenchmark} one that is not in the page cache, and
 * {@link io.epona.perf.backlog.TopicBacklogBenchmark} those of very many topics and subscriptions.
 */
package io.epona.perf.backlog;
