package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Paused;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Pauses a queue or topic. */
@Command(
        name = "pause",
        description = {
            "Pause the producers or consumers of a queue or topic until it is resumed. The pause survives restarts.",
            "Pauses both by default. In-flight messages can still be acknowledged."
        },
        exitCodeList = {"0:paused", "1:failed, or no such destination", "2:usage error"})
final class DestinationsPauseCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Option(names = "--senders", description = "Pause producers only.")
    private boolean isForSenders;

    @Option(names = "--receivers", description = "Pause consumers only.")
    private boolean isForReceivers;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "Reason for the pause, shown to producers and administrators.")
    private String reason;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminDestination target = AdminDestination.ofArgument(destination);
        Paused who = Paused.BOTH;
        if (isForSenders != isForReceivers) {
            who = isForSenders ? Paused.SENDERS : Paused.RECEIVERS;
        }
        try (EponaAdmin admin = options.connect()) {
            target.pause(admin, who, reason);
        }
        return CliExitCode.OK;
    }
}
