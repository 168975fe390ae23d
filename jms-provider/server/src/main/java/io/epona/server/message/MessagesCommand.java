package io.epona.server.message;

import picocli.CommandLine.Command;

/** Administers the messages of queues. */
@Command(
        name = "messages",
        description =
                "Browse, purge, move, return, reschedule, find, trace and replay the messages of a running broker.",
        subcommands = {
            MessagesBrowseCommand.class,
            MessagesPurgeCommand.class,
            MessagesMoveCommand.class,
            MessagesReturnCommand.class,
            MessagesReplayCommand.class,
            MessagesDelayedCommand.class,
            MessagesRescheduleCommand.class,
            MessagesCancelCommand.class,
            MessagesFindCommand.class,
            MessagesTraceCommand.class
        })
public final class MessagesCommand {}
