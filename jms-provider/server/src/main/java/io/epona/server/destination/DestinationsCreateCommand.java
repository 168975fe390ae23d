package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates queues and topics. */
@Command(
        name = "create",
        description =
                "Create queues and topics. An existing destination is unchanged, except for the given properties.",
        exitCodeList = {"0:created, or already present", "1:failed", "2:usage error"})
final class DestinationsCreateCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DESTINATION", arity = "1..*", description = "queue://name or topic://name")
    private List<String> destinations;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Set a property on each destination, such as maxDeliveries=5; may be repeated.")
    private List<String> properties = List.of();

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        List<AdminDestination> targets = new ArrayList<>();
        for (String destination : destinations) {
            targets.add(AdminDestination.ofArgument(destination));
        }
        Map<String, String> changes = DestinationPropertyArguments.parse(properties);
        try (EponaAdmin admin = options.connect()) {
            for (AdminDestination target : targets) {
                if (changes.isEmpty()) {
                    target.create(admin);
                } else {
                    target.setProperties(admin, true, changes);
                }
            }
        }
        return CliExitCode.OK;
    }
}
