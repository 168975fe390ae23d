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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a queue or topic. */
@Command(
        name = "delete",
        description = {
            "Delete a queue or topic. Requires --force if it has messages, consumers or subscriptions.",
            "With --force, its messages are discarded and its consumers reconnect."
        },
        exitCodeList = {"0:deleted", "1:failed, in use, or no such destination", "2:usage error"})
final class DestinationsDeleteCommand implements Callable<Integer> {

    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Option(names = "--force", description = "Delete the destination even if it is in use.")
    private boolean isForced;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminDestination target = AdminDestination.ofArgument(destination);

        try (EponaAdmin admin = options.connect()) {
            options.print(target.delete(admin, isForced));
        }
        return CliExitCode.OK;
    }
}
