package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Resumes a paused queue or topic. */
@Command(
        name = "resume",
        description = "Resume the producers and consumers of a paused queue or topic.",
        exitCodeList = {"0:resumed", "1:failed, or no such destination", "2:usage error"})
final class DestinationsResumeCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminDestination target = AdminDestination.ofArgument(destination);
        try (EponaAdmin admin = options.connect()) {
            target.resume(admin);
        }
        return CliExitCode.OK;
    }
}
