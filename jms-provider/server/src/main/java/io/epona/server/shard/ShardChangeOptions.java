package io.epona.server.shard;

import io.epona.jms.admin.MoveOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options of the commands that change the shard map. */
final class ShardChangeOptions {
    @Option(
            names = "--timeout",
            paramLabel = "MS",
            description = "Fail when one step is blocked this long, in milliseconds (default: no limit)."
                    + " A move continues; repeat the command to wait for it.")
    private long timeoutMs;

    @Option(
            names = "--force",
            description = "Wait neither for earlier messages nor for connections that lack a shard."
                    + " Groups may be reordered, and non-durable subscribers may miss messages.")
    private boolean isForced;

    /** @param progress receives a line for each step */
    MoveOptions moveOptions(PrintWriter progress) throws CommandFailedException {
        if (timeoutMs < 0 || timeoutMs > Integer.MAX_VALUE) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "timeout must be from 0 to " + Integer.MAX_VALUE + ": timeout=" + timeoutMs,
                    null);
        }
        return new MoveOptions(Duration.ofMillis(timeoutMs), isForced, progress::println);
    }
}
