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
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Finds messages in the log of a broker. */
@Command(
        name = "find",
        sortOptions = false,
        description = {
            "Finds persistent messages, in queues and among those that were consumed and are still in the log.",
            "The whole log is searched, unless --from says where to begin."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done, also if none was found", "1:failed", "2:command line not understood"})
final class MessagesFindCommand implements Callable<Integer>, Verbose {
    private static final String[] HEADINGS = {"MESSAGE", "DESTINATION", "CAME", "STATE", "BYTES"};

    @Parameters(
            paramLabel = "DESTINATION",
            arity = "0..1",
            defaultValue = "*",
            description = "queue://name or topic://name that they were sent to (default: any)")
    private String destination;

    @Option(names = "--id", paramLabel = "ID", description = "The one with this JMSMessageID.")
    private String id;

    @Option(names = "--correlation-id", paramLabel = "ID", description = "Those with this JMSCorrelationID.")
    private String correlationId;

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description = "Those with this property, a text or a number; may be repeated.")
    private Map<String, String> properties = Map.of();

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            defaultValue = "",
            description = "Those that the message selector selects.")
    private String selector;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            defaultValue = "",
            description = "Those that came since then: 2026-12-19T10:00:00Z, or -2h for two hours ago (s, m, h, d).")
    private String from;

    @Option(names = "--to", paramLabel = "TIME", defaultValue = "", description = "Those that came before that.")
    private String to;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        String about = about();
        options.begin();
        try (EponaAdmin admin = options.connect()) {
            new RowTable(PastSearch.REPORT, about, HEADINGS, "messageId", "destination", "cameMs", "state", "bytes")
                    .print(admin, options);
        }
        return ExitCode.OK;
    }

    private String wholeSelector() {
        List<String> conditions = new ArrayList<>();
        if (id != null) {
            conditions.add("JMSMessageID = " + DeadLetterReturn.quoted(id));
        }
        if (correlationId != null) {
            conditions.add("JMSCorrelationID = " + DeadLetterReturn.quoted(correlationId));
        }
        properties.forEach((name, value) -> {
            String text = name + " = " + DeadLetterReturn.quoted(value);
            boolean isNumber = value.matches("-?\\d{1,18}");
            conditions.add(isNumber ? "(" + text + " OR " + name + " = " + value + ")" : text);
        });
        if (!selector.isEmpty()) {
            conditions.add("(" + selector + ")");
        }
        return String.join(" AND ", conditions);
    }

    private String about() throws CommandException {
        try {
            return PastSearch.about(
                    destination,
                    from,
                    to,
                    wholeSelector(),
                    InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, e.getMessage(), e);
        }
    }
}
