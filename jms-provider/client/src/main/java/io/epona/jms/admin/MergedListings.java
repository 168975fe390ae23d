package io.epona.jms.admin;

import io.epona.jms.link.AdminRequestSender.DestinationCounts;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads listings and reports from all shards, and presents them as those of one broker. Thread-safe; methods block. */
final class MergedListings {
    /** The reports with a row for each destination or subscription, and the columns that identify it. */
    private static final Map<String, List<String>> KEYS = Map.of(
            "destinations",
            List.of("destination"),
            "subscriptions",
            List.of("clientId", "subscription"),
            "subscription",
            List.of("clientId", "subscription"),
            "browsableQueue",
            List.of());

    /** The reports whose rows each belong to one shard. All that are in neither set describe the broker that the URI has led to. */
    private static final Set<String> CONCATENATED = Set.of(
            "connections",
            "connection",
            "consumers",
            "slowConsumers",
            "schedules",
            "scheduleMessage",
            "delayedMessages",
            "pastMessages",
            "historyStart",
            "messageTrace");

    /** Consumers and subscriptions are on every shard, and limits apply to each. */
    private static final Set<String> NOT_ADDED =
            Set.of("consumers", "subscriptions", "oldestMs", "maxMessages", "maxBytes", "maxAgeMs", "duplicateWindow");

    private static final ShardRouting WHERE_PRESENT =
            ShardRouting.owner(ErrorCode.NO_SUCH_DESTINATION, ErrorCode.NO_SUCH_SUBSCRIPTION, ErrorCode.CLOSED);

    private final ShardFanOut shards;

    MergedListings(ShardFanOut shards) {
        this.shards = shards;
    }

    void list(ListingRequest listing, Consumer<ListingRow> consumer) throws JMSException {
        if (shards.isSingle()) {
            shards.entry().list(listing, consumer);
            return;
        }
        Map<ListingRow, ListingRow> merged = new TreeMap<>(Comparator.comparing(ListingRow::kind)
                .thenComparing(ListingRow::clientId)
                .thenComparing(ListingRow::name));
        shards.run(listing.routing(), shard -> {
            shard.list(listing, row -> merged.merge(row, row, MergedListings::add));
            return shard;
        });
        merged.values().forEach(consumer);
    }

    private static ListingRow add(ListingRow row, ListingRow other) {
        DestinationCounts a = row.counts();
        DestinationCounts b = other.counts();
        DestinationCounts sum = new DestinationCounts(
                a.messages() + b.messages(),
                a.inFlight() + b.inFlight(),
                a.delayed() + b.delayed(),
                a.bytes() + b.bytes(),
                Math.max(a.consumers(), b.consumers()),
                Math.max(a.subscriptions(), b.subscriptions()));
        return new ListingRow(
                row.kind(),
                row.name(),
                row.clientId(),
                sum,
                row.properties().isEmpty() ? other.properties() : row.properties());
    }

    void report(String report, String about, Consumer<Map<String, Object>> consumer) throws JMSException {
        List<String> key = KEYS.get(report);
        if (shards.isSingle() || key == null && !CONCATENATED.contains(report)) {
            shards.entry().report(report, about, consumer);
            return;
        }
        Map<List<Object>, Map<String, Object>> merged = new LinkedHashMap<>();
        ShardRouting routing =
                report.equals("scheduleMessage") ? ShardRouting.owner(ErrorCode.ILLEGAL_STATE) : WHERE_PRESENT;
        shards.run(routing, shard -> {
            shard.report(report, about, row -> {
                Map<String, Object> copy = new LinkedHashMap<>(row);
                if (key == null) {
                    copy.put("shard", (long) shard.shard());
                    consumer.accept(copy);
                } else {
                    merged.merge(key.stream().map(row::get).toList(), copy, MergedListings::add);
                }
            });
            return shard;
        });
        merged.values().forEach(consumer);
    }

    private static Map<String, Object> add(Map<String, Object> row, Map<String, Object> other) {
        row.replaceAll((column, value) -> {
            if (value instanceof Long number && other.get(column) instanceof Long more) {
                if (column.equals("effectiveDuplicateWindow")) {
                    // A repeat may meet any shard's window.
                    return Math.min(number, more);
                }
                return NOT_ADDED.contains(column) ? Math.max(number, more) : number + more;
            }
            return value.equals(false) || value.equals("") ? other.getOrDefault(column, value) : value;
        });
        return row;
    }
}
