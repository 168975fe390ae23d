package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationUriParser;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes a queue or topic. */
@Command(
        name = "delete",
        description = {
            "Delete a queue or topic. Requires --force if it has messages, consumers or subscriptions.",
            "With --force, its messages are discarded and its consumers reconnect."
        },
        exitCodeList = {"0:deleted", "1:failed, in use, or no such destination", "2:usage error"})
final class DestinationsDeleteCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Option(names = "--force", description = "Delete the destination even if it is in use.")
    private boolean isForced;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.requireName(destination);
        PrintWriter out = spec.commandLine().getOut();
        try (EponaAdmin admin = options.connect()) {
            long dropped = DestinationUriParser.isTopic(destination)
                    ? admin.deleteTopic(name, isForced)
                    : admin.deleteQueue(name, isForced);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("deleted", destination);
            fields.put("droppedMessages", dropped);
            out.println(options.isJson() ? JsonWriter.of(fields) : KeyValueFormat.of(fields));
            out.flush();
        }
        return CliExitCode.OK;
    }
}
