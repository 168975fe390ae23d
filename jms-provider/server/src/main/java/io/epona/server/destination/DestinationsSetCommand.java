package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the properties of a queue or topic. */
@Command(
        name = "set",
        description = {
            "Set properties of a queue or topic, such as maxDeliveries=5.",
            "They override the broker's configuration for that name. Other properties are unchanged."
        },
        exitCodeList = {
            "0:properties set",
            "1:failed, invalid property, or no such destination; nothing was changed",
            "2:usage error"
        })
final class DestinationsSetCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "KEY=VALUE", description = "Properties to set.")
    private List<String> properties = List.of();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "Remove a property, so that the broker's configuration applies again; may be repeated.")
    private List<String> keys = List.of();

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminDestination target = AdminDestination.ofArgument(destination);
        Map<String, String> changes = DestinationPropertyArguments.parse(properties);
        for (String key : keys) {
            if (changes.containsKey(key)) {
                throw new CommandFailedException(CliExitCode.USAGE, "property is set and unset: key=" + key, null);
            }
            changes.put(key, null);
        }
        if (changes.isEmpty()) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, "nothing to change: key=value or --unset is needed", null);
        }
        try (EponaAdmin admin = options.connect()) {
            target.setProperties(admin, false, changes);
        }
        return CliExitCode.OK;
    }
}
