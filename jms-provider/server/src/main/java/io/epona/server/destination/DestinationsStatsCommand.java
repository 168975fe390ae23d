package io.epona.server.destination;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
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
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows one queue or topic. */
@Command(
        name = "stats",
        description = {
            "Show the statistics of a queue, or of a topic and each of its durable subscriptions.",
            "Without --json, also shows the age of the oldest message, and the messages received and acknowledged per second, which it measures for one second."
        },
        exitCodeList = {"0:success", "1:failed, or no such destination", "2:usage error", PartialResults.EXIT_CODE})
final class DestinationsStatsCommand implements Callable<Integer> {
    private static final long SAMPLE_NS = TimeUnit.SECONDS.toNanos(1);

    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Mixin
    private AdminCommandOptions options;

    private record Statistics(
            @Inline DestinationSummaryRow summary,
            @Inline Flow flow,
            @Inline Map<String, Object> limits,
            @Inline DuplicateWindow window)
            implements Row {}

    private record DuplicateWindow(long duplicateIds, long duplicateWindow, long effectiveDuplicateWindow)
            implements Row {}

    private record Flow(long oldestMs, long inPerSecond, long outPerSecond) implements Row {}

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        AdminDestination target = AdminDestination.ofArgument(destination);
        try (EponaAdmin admin = options.connectForListing();
                PrintWriter out = options.output()) {
            DestinationFigures figures = read(admin, target);
            Flow flow = null;
            if (!options.isJson()) {
                DestinationFigures before = figures;
                long startNs = System.nanoTime();
                LockSupport.parkNanos(SAMPLE_NS);
                figures = read(admin, target);
                flow = flow(before, figures, System.nanoTime() - startNs);
            }
            DestinationRow row = figures.own();
            DuplicateWindow window = options.isJson() && row.duplicateIds() > 0
                    ? new DuplicateWindow(row.duplicateIds(), row.duplicateWindow(), row.effectiveDuplicateWindow())
                    : null;
            print(out, new Statistics(DestinationSummaryRow.of(figures.info()), flow, limits(row), window));
            figures.subscriptions(admin, !options.isJson()).forEach(subscription -> print(out, subscription));
        }
        return options.listingExitCode();
    }

    private DestinationFigures read(EponaAdmin admin, AdminDestination target)
            throws CommandFailedException, JMSException {
        DestinationFigures figures = DestinationFigures.read(admin, target);
        if (figures == null) {
            throw new CommandFailedException(
                    CliExitCode.FAILED, "no such destination: destination=" + destination, null);
        }
        return figures;
    }

    private static Flow flow(DestinationFigures before, DestinationFigures now, long elapsedNs) {
        return new Flow(
                now.oldestMs(),
                perSecond(now.own().received() - before.own().received(), elapsedNs),
                perSecond(now.acknowledged() - before.acknowledged(), elapsedNs));
    }

    /** A restart resets the counters, which is no traffic. */
    private static long perSecond(long change, long elapsedNs) {
        return Math.round(Math.max(0, change) * (double) TimeUnit.SECONDS.toNanos(1) / elapsedNs);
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
