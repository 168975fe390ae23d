package io.epona.server.destination;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SubscriptionInfo;
import io.epona.protocol.Wildcards;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One reading of a queue or topic, for the command line and the console alike.
 *
 * @param info the counts, which for a topic include its wildcard subscriptions
 * @param own the destination's row of the report, which does not
 * @param patterns the rows of the patterns that match a topic, which have its wildcard subscriptions
 */
public record DestinationFigures(DestinationInfo info, DestinationRow own, List<DestinationRow> patterns) {
    /** A durable subscription that gets the topic's messages. */
    public record Subscription(
            String clientId, String subscription, long messages, long inFlight, long bytes, long consumers)
            implements Row {
        static Subscription of(SubscriptionInfo info) {
            return new Subscription(
                    info.clientId(), info.name(), info.messages(), info.inFlight(), info.bytes(), info.consumers());
        }
    }

    /** Returns null if the destination does not exist, or the user may not see it. Blocks. */
    public static DestinationFigures read(EponaAdmin admin, AdminDestination target) throws JMSException {
        DestinationInfo info = target.find(admin);
        List<DestinationRow> rows =
                info == null ? List.of() : BrokerReports.list(admin, ReportType.DESTINATIONS, target.uri());
        if (rows.isEmpty()) {
            return null;
        } else if (!target.isTopic()) {
            return new DestinationFigures(info, rows.getFirst(), List.of());
        }
        List<DestinationRow> patterns = new ArrayList<>();
        if (info.subscriptions() > rows.getFirst().subscriptions()) {
            BrokerReports.forEach(admin, ReportType.DESTINATIONS, "", row -> {
                if (isPatternOf(new AdminDestination(row.destination()), target)) {
                    patterns.add(row);
                }
            });
        }
        return new DestinationFigures(info, rows.getFirst(), patterns);
    }

    /** Lists a topic's durable subscriptions, and optionally those of its patterns. Blocks. */
    public List<Subscription> subscriptions(EponaAdmin admin, boolean includesWildcards) throws JMSException {
        List<Subscription> found = new ArrayList<>();
        for (DestinationRow row : includesWildcards ? rows().toList() : List.of(own)) {
            AdminDestination destination = new AdminDestination(row.destination());
            if (destination.isTopic()) {
                admin.subscriptions(destination.name()).forEach(each -> found.add(Subscription.of(each)));
            }
        }
        return found;
    }

    /** How many of a topic's messages are in wildcard subscriptions, including those that the user may not see. */
    public long wildcardMessages() {
        return info.subscriptions() > own.subscriptions() ? Math.max(0, info.messages() - own.messages()) : 0;
    }

    private static boolean isPatternOf(AdminDestination other, AdminDestination topic) {
        return other.isTopic()
                && !other.equals(topic)
                && Wildcards.matches(Wildcards.words(other.name()), Wildcards.words(topic.name()));
    }

    /** The destination's own row, and those of its patterns. */
    public Stream<DestinationRow> rows() {
        return Stream.concat(Stream.of(own), patterns.stream());
    }

    /** The age of the oldest message that is not delayed; 0 if there is none. */
    public long oldestMs() {
        return rows().mapToLong(DestinationRow::oldestMs).max().orElseThrow();
    }

    long acknowledged() {
        return rows().mapToLong(DestinationRow::acknowledged).sum();
    }
}
