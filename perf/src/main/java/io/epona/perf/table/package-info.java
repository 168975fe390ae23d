/**
 * The benchmark table of the manual. Each row is a workload that Epona and its peers run alternately, several times,
 * and the medians are compared. Providers never share a process, so that none benefits from another's warm-up. {@link
 * io.epona.perf.table.TableBenchmark} is the entry point.
 *
 * <p>Start with {@link io.epona.perf.table.TableDefinition}.
 */
package io.epona.perf.table;
