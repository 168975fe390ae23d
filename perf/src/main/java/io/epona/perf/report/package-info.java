/**
 * Human-readable output: terminal reports, HdrHistogram logs, and self-contained HTML comparisons. Works on {@link
 * io.epona.perf.result.BenchmarkResult}s and does not depend on JMS.
 *
 * <p>Start with {@link io.epona.perf.report.ResultComparison}.
 */
package io.epona.perf.report;
