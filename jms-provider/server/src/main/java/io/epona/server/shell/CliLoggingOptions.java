package io.epona.server.shell;

import io.epona.server.LogConfigurator;
import io.epona.server.LogConfigurator.LogLevel;
import picocli.CommandLine.Option;

/** The options that control logging and stack traces. */
public final class CliLoggingOptions {
    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            description = "Level of the log on standard error: ${COMPLETION-CANDIDATES}.")
    private LogLevel level;

    @Option(names = "--verbose", description = "Print a stack trace on failure.")
    private boolean isVerbose;

    public boolean isVerbose() {
        return isVerbose;
    }

    public void apply(LogLevel defaultLevel) {
        LogConfigurator.setLevel(level == null ? defaultLevel : level);
    }
}
