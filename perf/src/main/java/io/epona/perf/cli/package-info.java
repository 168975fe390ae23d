/** The command line of the benchmark harness. {@link io.epona.perf.cli.PerfCli} is the entry point. */
package io.epona.perf.cli;
