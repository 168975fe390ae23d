package io.epona.server.definition;

import io.epona.server.shell.BrokerLogin;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the definitions of a running broker. */
@Command(
        name = "export",
        description = {
            "Print the destinations with their properties, the durable subscriptions and the schedules as JSON.",
            "Use epona definitions apply to load the output."
        },
        exitCodeList = {"0:exported", "1:failed", "2:usage error"})
final class DefinitionsExportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BrokerLoginOptions broker;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        BrokerLogin login = BrokerLogin.of(broker.connectionUrl(), broker.user(), broker.password());
        try (BrokerDefinitionsClient client = new BrokerDefinitionsClient(login);
                PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            DefinitionsFile.write(client.read(), out);
        }
        return CliExitCode.OK;
    }
}
