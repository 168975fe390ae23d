package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.SelectorLiteral;
import io.epona.protocol.report.HistoryMessageRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.connection.ReportPrinter;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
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

/** Searches a broker's journal for messages. */
@Command(
        name = "find",
        description = {
            "Search for persistent messages, including consumed ones that the journal still retains.",
            "Searches the whole journal unless --from is given."
        },
        exitCodeList = {"0:success, even if nothing was found", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class MessagesFindCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "DESTINATION",
            arity = "0..1",
            defaultValue = "*",
            description = "queue://name or topic://name that the messages were sent to (default: any)")
    private String destination;

    @Option(names = "--id", paramLabel = "ID", description = "Match this JMSMessageID.")
    private String id;

    @Option(names = "--correlation-id", paramLabel = "ID", description = "Match this JMSCorrelationID.")
    private String correlationId;

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description = "Match a string or numeric property; may be repeated.")
    private Map<String, String> properties = Map.of();

    @Option(names = "--selector", paramLabel = "SELECTOR", defaultValue = "", description = "JMS message selector.")
    private String selector;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            defaultValue = "",
            description = "Earliest arrival time: 2026-12-19T10:00:00Z, or -2h for two hours ago (units: s, m, h, d).")
    private String from;

    @Option(names = "--to", paramLabel = "TIME", defaultValue = "", description = "Latest arrival time, exclusive.")
    private String to;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String about = reportArgument();
        try (EponaAdmin admin = options.connectForListing()) {
            new ReportPrinter<>(ReportType.PAST_MESSAGES)
                    .column("MESSAGE", HistoryMessageRow::messageId)
                    .column("DESTINATION", HistoryMessageRow::destination)
                    .time("CAME", HistoryMessageRow::arrivalMs)
                    .column("STATE", HistoryMessageRow::state)
                    .column("BYTES", HistoryMessageRow::bytes)
                    .print(admin, about, options);
            HistorySearchArgument.gapUntil(
                            admin, destination, from, InstantSource.system().instant())
                    .ifPresent(start -> options.err()
                            .println("history is incomplete, earlier messages may be missing: destination="
                                    + destination + " completeFrom=" + start));
        }
        return options.listingExitCode();
    }

    private String combinedSelector() {
        List<String> conditions = new ArrayList<>();
        if (id != null) {
            conditions.add("JMSMessageID = " + SelectorLiteral.of(id));
        }
        if (correlationId != null) {
            conditions.add("JMSCorrelationID = " + SelectorLiteral.of(correlationId));
        }
        properties.forEach((name, value) -> {
            String text = name + " = " + SelectorLiteral.of(value);
            boolean isNumber = value.matches("-?\\d{1,18}");
            conditions.add(isNumber ? "(" + text + " OR " + name + " = " + value + ")" : text);
        });
        if (!selector.isEmpty()) {
            conditions.add("(" + selector + ")");
        }
        return String.join(" AND ", conditions);
    }

    private String reportArgument() throws CommandFailedException {
        try {
            return HistorySearchArgument.of(
                    destination,
                    from,
                    to,
                    combinedSelector(),
                    InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, e.getMessage(), e);
        }
    }
}
