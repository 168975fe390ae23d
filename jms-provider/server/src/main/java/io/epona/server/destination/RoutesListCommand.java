package io.epona.server.destination;

import io.epona.broker.settings.Route;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists routes. */
@Command(
        name = "list",
        description = "List the routes of all destinations.",
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class RoutesListCommand implements Callable<Integer> {
    @Mixin
    private AdminCommandOptions options;

    private record RouteRow(String source, String route, String action, List<String> targets, String selector)
            implements Row {}

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connectForListing();
                PrintWriter out = options.output()) {
            CliTextTable table = new CliTextTable("SOURCE", "ROUTE", "ACTION", "TARGETS", "SELECTOR");
            admin.forEachDestination(
                    "",
                    info -> new TreeMap<>(info.properties()).forEach((key, value) -> {
                        if (Route.isKey(key)) {
                            print(
                                    DestinationSummaryRow.uri(info),
                                    key.substring(Route.KEY_PREFIX.length()),
                                    Route.parse(key, value),
                                    table,
                                    out);
                        }
                    }));
            if (!options.isJson()) {
                table.print(out);
            }
        }
        return options.listingExitCode();
    }

    private void print(String source, String name, Route route, CliTextTable table, PrintWriter out) {
        String action = route.isDivert() ? "divert" : "copy";
        List<String> targets =
                route.targets().stream().map(Route.Target::toString).toList();
        if (options.isJson()) {
            out.println(JsonWriter.of(new RouteRow(source, name, action, targets, route.selector())));
        } else {
            String selector = route.selector().isEmpty() ? "-" : route.selector();
            table.stream(new Object[] {source, name, action, String.join(", ", targets), selector}, out);
        }
    }
}
