package io.epona.perf.cli;

import io.epona.perf.result.BenchmarkResult;

/** Exit codes of the commands. */
final class PerfExitCode {
    static final int DONE = 0;
    static final int FAILED = 1;
    static final int USAGE = 2;

    /** A message was lost, duplicated, reordered or corrupted, or a producer or consumer failed. */
    static final int NOT_VERIFIED = 3;

    /** The measurement did not reach its target rate. */
    static final int MISSED_RATE = 4;

    private PerfExitCode() {}

    /** The exit code of a measurement that completed. */
    static int of(BenchmarkResult result) {
        if (!result.deliveryCheck().isGood()) {
            return NOT_VERIFIED;
        }
        return result.throughput().isMissed() ? MISSED_RATE : DONE;
    }
}
