package io.epona.server.cluster;

import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.site.ClusterSiteOption;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say which cluster a change of the members addresses, and how long the command waits for it. */
final class MemberChangeOptions {
    static final String REJECTED = "1:rejected, cancelled or failed; see standard error";
    static final String INCOMPLETE = "4:not complete in time; the cluster goes on with it";

    @Option(names = "--no-wait", description = "Return as soon as the change has begun.")
    private boolean isNoWait;

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            description = "How long to wait, in milliseconds (default: ${DEFAULT-VALUE}).")
    private long timeoutMs = TimeUnit.HOURS.toMillis(1);

    @Mixin
    private ClusterSiteOption site;

    @Mixin
    private ClusterChoice choice;

    ClusterChoice choice() {
        return choice;
    }

    ClusterSiteOption site() {
        return site;
    }

    boolean isNoWait() {
        return isNoWait;
    }

    long timeoutMs() throws CommandFailedException {
        if (timeoutMs < 0) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, "timeout must not be negative: timeout=" + timeoutMs, null);
        }
        return timeoutMs;
    }
}
