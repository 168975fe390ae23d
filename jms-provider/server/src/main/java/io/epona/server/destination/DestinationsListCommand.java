package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists queues and topics. */
@Command(
        name = "list",
        description = "List queues and topics with their message and consumer counts.",
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class DestinationsListCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "PATTERN",
            arity = "0..1",
            defaultValue = "",
            description = "Name pattern: * matches one word, # any number of words (default: all).")
    private String pattern;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connectForListing();
                PrintWriter out = options.output()) {
            if (options.isJson()) {
                admin.forEachDestination(pattern, info -> out.println(JsonWriter.of(DestinationSummaryRow.of(info))));
            } else {
                printTable(admin, out);
            }
        }
        return options.listingExitCode();
    }

    /** The PAUSED column appears only if a first pass finds a paused destination. */
    private void printTable(EponaAdmin admin, PrintWriter out) throws JMSException {
        List<String> headings = new ArrayList<>(
                List.of("DESTINATION", "MESSAGES", "IN FLIGHT", "DELAYED", "BYTES", "CONSUMERS", "SUBSCRIPTIONS"));
        boolean[] isAnyPaused = {false};
        admin.forEachDestination(
                pattern, info -> isAnyPaused[0] |= !info.paused().isEmpty());
        if (isAnyPaused[0]) {
            headings.add("PAUSED");
        }
        CliTextTable table = new CliTextTable(headings.toArray(new String[0]));
        admin.forEachDestination(pattern, info -> {
            List<Object> row = new ArrayList<>(List.of(
                    DestinationSummaryRow.uri(info),
                    info.messages(),
                    info.inFlight(),
                    info.delayed(),
                    info.bytes(),
                    info.consumers(),
                    info.isQueue() ? "-" : info.subscriptions()));
            if (isAnyPaused[0]) {
                row.add(info.paused().isEmpty() ? "-" : (info.paused() + " " + info.pauseReason()).strip());
            }
            table.stream(row.toArray(), out);
        });
        table.print(out);
    }
}
