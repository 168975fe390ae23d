package io.epona.server.shell;

import io.epona.server.LogConfigurator;
import io.epona.server.LogConfigurator.LogLevel;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that control logging and stack traces. A command only declares them; they are applied before it runs. */
public final class LoggingOptions {
    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            description = "Level of the log on standard error: ${COMPLETION-CANDIDATES}.")
    private LogLevel level;

    @Option(names = "--verbose", description = "Print a stack trace on failure.")
    private boolean isVerbose;

    /** Returns the options that a command declares, directly or through another mixin. */
    public static Optional<LoggingOptions> of(CommandSpec command) {
        if (command.userObject() instanceof LoggingOptions options) {
            return Optional.of(options);
        }
        return command.mixins().values().stream()
                .flatMap(mixin -> of(mixin).stream())
                .findFirst();
    }

    public boolean isVerbose() {
        return isVerbose;
    }

    public void apply(LogLevel defaultLevel) {
        LogConfigurator.setLevel(level == null ? defaultLevel : level);
    }
}
