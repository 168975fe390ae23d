package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import picocli.CommandLine.Option;

/** Command-line options that emulate a network and a network disk. */
final class DelayOptions {
    private static final long MAX_US = 1_000_000;

    @Option(
            names = "--rtt-us",
            paramLabel = "US",
            description = "Microseconds that a proxy adds to each round trip between a JMS client and its broker.")
    private long roundTripUs;

    @Option(
            names = "--sync-us",
            paramLabel = "US",
            description = "Microseconds added to each fsync of a broker that the harness starts. Needs Linux and cc.")
    private long fsyncUs;

    void check() throws PerfCommandException {
        require(roundTripUs >= 0 && roundTripUs <= MAX_US, "rtt-us=" + roundTripUs + " allowed=0.." + MAX_US);
        require(fsyncUs >= 0 && fsyncUs <= MAX_US, "sync-us=" + fsyncUs + " allowed=0.." + MAX_US);
    }

    long roundTripUs() {
        return roundTripUs;
    }

    long fsyncUs() {
        return fsyncUs;
    }
}
