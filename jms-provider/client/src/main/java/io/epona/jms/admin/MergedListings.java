package io.epona.jms.admin;

import io.epona.jms.link.AdminRequestSender.DestinationCounts;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.request.ListingRequest;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads listings and reports from all shards, and presents them as those of one broker. Thread-safe; methods block. */
final class MergedListings {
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

    <R extends Row> void forEach(ReportType<R> report, String about, Consumer<R> consumer) throws JMSException {
        report(report.name(), about, report.reading(consumer));
    }

    /**
     * Passes rows on with the columns that the brokers have sent. A report that this release lacks is that of one
     * broker.
     */
    void report(String report, String about, Consumer<Map<String, Object>> consumer) throws JMSException {
        ReportType<?> type = ReportType.find(report).orElse(null);
        if (shards.isSingle() || type == null || type.sharding() == ReportType.Sharding.ONE_BROKER) {
            shards.entry().report(report, about, consumer);
            return;
        }
        ShardRowMerger merger = new ShardRowMerger(type);
        ShardRouting routing =
                type.equals(ReportType.SCHEDULE_MESSAGE) ? ShardRouting.owner(ErrorCode.ILLEGAL_STATE) : WHERE_PRESENT;
        shards.run(routing, shard -> {
            shard.report(report, about, row -> {
                if (type.sharding() == ReportType.Sharding.MERGED) {
                    merger.add(row);
                } else {
                    Map<String, Object> copy = new LinkedHashMap<>(row);
                    copy.put(ReportType.SHARD_COLUMN, (long) shard.shard());
                    consumer.accept(copy);
                }
            });
            return shard;
        });
        merger.rows().forEach(consumer);
    }
}
