package io.epona.server.subscription;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.text.StartPosition;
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

/** Moves a durable subscription to another position in its topic's history. */
@Command(
        name = "seek",
        description = {
            "Move a durable subscription to a position in its topic's history. Its consumers must be closed.",
            "Seeking backwards replays consumed messages and removes none; seeking forwards removes the skipped ones."
        },
        exitCodeList = {"0:success", "1:failed, or the subscription has consumers", "2:usage error"})
final class SubscriptionsSeekCommand implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "Subscription name.")
    private String name;

    @Option(
            names = "--to",
            paramLabel = "POINT",
            required = true,
            description = {
                "New position: start, end, 2026-12-19T10:00:00Z, -2h for two hours ago (units: s, m, h, d),",
                "or a message ID."
            })
    private String to;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            defaultValue = "",
            description = "Client ID; needed only if the subscription name is ambiguous.")
    private String clientId;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        validatePosition("--to", to);
        try (EponaAdmin admin = options.connect()) {
            admin.seek(clientId, name, to);
        }
        return CliExitCode.OK;
    }

    static void validatePosition(String option, String point) throws CommandFailedException {
        try {
            StartPosition.parse(point);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, option + ": " + e.getMessage(), e);
        }
    }
}
