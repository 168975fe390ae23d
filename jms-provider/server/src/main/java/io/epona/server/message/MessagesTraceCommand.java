package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.connection.RowTable;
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
import picocli.CommandLine.Parameters;

/** Shows what became of a message. */
@Command(
        name = "trace",
        sortOptions = false,
        description = {
            "Shows what became of a persistent message, as far as the log of the broker goes back: when it was stored,",
            "came back, was moved, dead-lettered or replayed, and left its queues; and, as far as the broker remembers",
            "it, to which consumers it was handed out, and why it left."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done, also if the log says nothing", "1:failed", "2:command line not understood"})
final class MessagesTraceCommand implements Callable<Integer>, Verbose {
    private static final String[] HEADINGS = {"TIME", "EVENT", "DESTINATION", "DETAIL"};

    @Parameters(paramLabel = "ID", description = "The JMSMessageID.")
    private String id;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        try (EponaAdmin admin = options.connect()) {
            new RowTable("messageTrace", id, HEADINGS, "timeMs", "event", "destination", "detail")
                    .print(admin, options);
        }
        return ExitCode.OK;
    }
}
