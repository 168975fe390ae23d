package io.epona.server.subscription;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.text.Beginning;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a durable subscription begin elsewhere. */
@Command(
        name = "seek",
        sortOptions = false,
        description = {
            "Moves a durable subscription to a point in its topic's history. Backwards, consumed messages come again and",
            "none is removed; forwards, those before the point are removed. Its consumers must be closed."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed, or it has consumers", "2:command line not understood"})
final class SubscriptionsSeekCommand implements Callable<Integer>, Verbose {
    @Parameters(paramLabel = "NAME", description = "of the subscription")
    private String name;

    @Option(
            names = "--to",
            paramLabel = "POINT",
            required = true,
            description = {
                "Where it begins: start, end, 2026-12-19T10:00:00Z, -2h for two hours ago (s, m, h, d),",
                "or the id of a message."
            })
    private String to;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            defaultValue = "",
            description = "Its client id, needed only if several have a subscription of this name.")
    private String clientId;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        checkPoint("--to", to);
        options.begin();
        try (EponaAdmin admin = options.connect()) {
            admin.seek(clientId, name, to);
        }
        return ExitCode.OK;
    }

    static void checkPoint(String option, String point) throws CommandException {
        try {
            Beginning.parse(point);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, option + ": " + e.getMessage(), e);
        }
    }
}
