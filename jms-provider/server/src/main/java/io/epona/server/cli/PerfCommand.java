package io.epona.server.cli;

import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The entry of {@code epona perf} in the help. The launchers start the harness themselves, because it needs other JVM
 * options than this program has.
 */
@Command(
        name = "perf",
        description = {
            "Measure the latency and throughput of a broker.",
            "It starts a broker of its own, unless --url names one. epona perf --help lists its commands."
        },
        footer = {
            "  epona perf run --url --rate 1000    # the broker of EPONA_URL, at a fixed rate",
            "  epona perf latency                  # brokers of its own, beside the machine's floor"
        })
final class PerfCommand implements Callable<Integer> {
    @Parameters(paramLabel = "COMMAND", description = "A command of the harness, and its options.")
    private List<String> words = List.of();

    @Override
    public Integer call() throws CommandFailedException {
        throw new CommandFailedException(
                CliExitCode.FAILED,
                "the harness needs the launcher: run bin/epona perf " + String.join(" ", words),
                null);
    }
}
