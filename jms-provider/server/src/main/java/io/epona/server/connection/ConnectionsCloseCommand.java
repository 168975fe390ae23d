package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Closes a connection. */
@Command(
        name = "close",
        description = {
            "Close a client connection; the client cannot resume it.",
            "Its unacknowledged messages are redelivered to other consumers, and the application sees a failure."
        },
        exitCodeList = {"0:success", "1:failed, or no such connection", "2:usage error"})
final class ConnectionsCloseCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "CONNECTION",
            description = "Connection ID, as shown by epona connections list and epona consumers list.")
    private String connection;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connect()) {
            admin.closeConnection(connection);
        }
        options.print(Map.of("closed", connection));
        return CliExitCode.OK;
    }
}
