package io.epona.server.destination;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SubscriptionInfo;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows one queue or topic. */
@Command(
        name = "stats",
        description = "Show the statistics of a queue, or of a topic and each of its durable subscriptions.",
        exitCodeList = {"0:success", "1:failed, or no such destination", "2:usage error", PartialResults.EXIT_CODE})
final class DestinationsStatsCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Mixin
    private AdminCommandOptions options;

    private record Statistics(
            @Inline DestinationSummaryRow summary,
            @Inline Map<String, Object> limits,
            @Inline DuplicateWindow window) implements Row {}

    private record DuplicateWindow(long duplicateIds, long duplicateWindow, long effectiveDuplicateWindow)
            implements Row {}

    private record Subscription(
            String clientId, String subscription, long messages, long inFlight, long bytes, long consumers)
            implements Row {
        static Subscription of(SubscriptionInfo info) {
            return new Subscription(
                    info.clientId(), info.name(), info.messages(), info.inFlight(), info.bytes(), info.consumers());
        }
    }

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminDestination target = AdminDestination.ofArgument(destination);
        try (EponaAdmin admin = options.connectForListing();
                PrintWriter out = options.output()) {
            DestinationInfo info = target.find(admin);
            if (info == null) {
                throw new CommandFailedException(
                        CliExitCode.FAILED, "no such destination: destination=" + destination, null);
            }
            List<SubscriptionInfo> subscriptions = target.isTopic() ? admin.subscriptions(target.name()) : List.of();
            Optional<DestinationRow> report = report(admin);
            print(
                    out,
                    new Statistics(
                            DestinationSummaryRow.of(info),
                            report.map(DestinationsStatsCommand::limits).orElse(null),
                            report.filter(row -> options.isJson() && row.duplicateIds() > 0)
                                    .map(row -> new DuplicateWindow(
                                            row.duplicateIds(), row.duplicateWindow(), row.effectiveDuplicateWindow()))
                                    .orElse(null)));
            subscriptions.forEach(subscription -> print(out, Subscription.of(subscription)));
        }
        return options.listingExitCode();
    }

    /**
     * Fetches the destination's row, with the limits in effect: from its properties, or else from the configuration.
     */
    private Optional<DestinationRow> report(EponaAdmin admin) throws JMSException {
        return BrokerReports.list(admin, ReportType.DESTINATIONS, destination).stream()
                .filter(row -> row.destination().equals(destination))
                .findFirst();
    }

    /** Returns the limits that are set. It is a map because {@code atLimit} follows whichever comes first. */
    private static Map<String, Object> limits(DestinationRow row) {
        Map<String, Object> limits = new LinkedHashMap<>();
        for (Map.Entry<String, Long> limit : List.of(
                Map.entry("maxMessages", row.maxMessages()),
                Map.entry("maxBytes", row.maxBytes()),
                Map.entry("maxAgeMs", row.maxAgeMs()))) {
            if (limit.getValue() > 0) {
                limits.put(limit.getKey(), limit.getValue());
                limits.put("atLimit", row.atLimit());
            }
        }
        if (!row.deliveryRate().isEmpty()) {
            limits.put("deliveryRate", new BigDecimal(row.deliveryRate()));
            limits.put("throttled", row.isThrottled());
        }
        return limits;
    }

    private void print(PrintWriter out, Row row) {
        out.println(options.isJson() ? JsonWriter.of(row) : KeyValueFormat.of(flatten(row)));
    }

    /** Flattens the properties into the other fields for key=value output, omitting duplicates. */
    private static Map<String, Object> flatten(Row row) {
        Map<String, Object> shown = row.toMap();
        if (shown.remove("properties") instanceof Map<?, ?> properties) {
            properties.forEach((key, value) -> shown.putIfAbsent(key.toString(), value));
        }
        return shown;
    }
}
