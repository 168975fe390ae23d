package io.epona.server.message;

import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select delayed messages of a queue. */
final class DelayedSelection {
    @Option(names = "--id", paramLabel = "ID", description = "Select the message with this JMSMessageID.")
    private String id;

    @Mixin
    private MessageSelection selection;

    @Option(names = "--all", description = "Select all delayed messages.")
    private boolean isAll;

    /** @throws CommandException unless exactly one of the selecting options is given */
    String selector() throws CommandException {
        String selector = selection.selector();
        if (id != null && !selector.isEmpty() || isAll && (id != null || !selector.isEmpty())) {
            throw new CommandException(ExitCode.USAGE, "--id, --selector and --all are mutually exclusive", null);
        } else if (id != null) {
            return "JMSMessageID = '" + id.replace("'", "''") + "'";
        } else if (selector.isEmpty() && !isAll) {
            throw new CommandException(ExitCode.USAGE, "one of --id, --selector or --all is required", null);
        }
        return selector;
    }

    long limit() throws CommandException {
        return selection.limit();
    }
}
