package io.epona.server.message;

import io.epona.protocol.SelectorLiteral;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select delayed messages of a queue. */
final class DelayedMessageOptions {
    @Option(names = "--id", paramLabel = "ID", description = "Select the message with this JMSMessageID.")
    private String id;

    @Mixin
    private MessageFilterOptions filter;

    @Option(names = "--all", description = "Select all delayed messages.")
    private boolean isAll;

    /** @throws CommandFailedException unless exactly one of the selecting options is given */
    String selector() throws CommandFailedException {
        String selector = filter.selector();
        if (id != null && !selector.isEmpty() || isAll && (id != null || !selector.isEmpty())) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, "--id, --selector and --all are mutually exclusive", null);
        } else if (id != null) {
            return "JMSMessageID = " + SelectorLiteral.of(id);
        } else if (selector.isEmpty() && !isAll) {
            throw new CommandFailedException(CliExitCode.USAGE, "one of --id, --selector or --all is required", null);
        }
        return selector;
    }

    long limit() throws CommandFailedException {
        return filter.limit();
    }
}
