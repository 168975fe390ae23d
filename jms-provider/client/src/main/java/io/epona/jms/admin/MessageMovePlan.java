package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.placement.ShardHandover;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BulkRequest;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans a move of messages out of a queue, so that each arrives on the shard that has its key in the target. For one
 * thread; methods block.
 */
final class MessageMovePlan implements BulkOperations.Plan {
    private final ShardFanOut shards;
    private final MergedListings listings;
    private final String queue;
    private final MoveTarget target;
    private final String selector;

    /** Whether this client carries the transfers between the shards. Otherwise their supervisors do. */
    private boolean isCarrier;

    MessageMovePlan(ShardFanOut shards, MergedListings listings, String queue, MoveTarget target, String selector) {
        this.shards = shards;
        this.listings = listings;
        this.queue = queue;
        this.target = target;
        this.selector = selector;
    }

    @Override
    public List<BulkRequest> prepare(List<AdminSession> all) throws JMSException {
        List<BulkRequest> withinShards = List.of(MessageRequests.move(queue, target, selector));
        if (all.size() <= 1) {
            return withinShards;
        }
        List<DestinationRow> rows = new ArrayList<>();
        if (target.isQueue()) {
            listings.forEach(ReportType.DESTINATIONS, "queue://" + target.destination(), rows::add);
        }
        boolean isEverywhere = rows.stream().anyMatch(DestinationRow::isDeadLetterQueue);
        int owners = shards.shardsOf(target.destination(), target.isQueue());
        List<AdminSession> sources = new ArrayList<>();
        for (AdminSession shard : all) {
            if (hasMessages(shard)) {
                sources.add(shard);
            }
        }
        if (isEverywhere || rows.isEmpty() && sources.isEmpty()) {
            for (AdminSession source : sources) {
                createTarget(source);
            }
            return withinShards;
        }
        isCarrier = shards.entry().rows(ReportType.OWN_PERMISSIONS, "").stream()
                .anyMatch(row -> row.permission().equals("administer") && row.isAllowed());
        List<BulkRequest> requests = new ArrayList<>();
        for (int owner : ShardSets.list(owners)) {
            createTarget(shards.on(owner));
            requests.add(MessageRequests.move(queue, target, selector, owner));
        }
        for (AdminSession source : isCarrier ? sources : List.<AdminSession>of()) {
            // An interrupted command may have left a transfer locked.
            ShardHandover.carryOpenTransfer(shards, source);
        }
        return requests;
    }

    /** Every shard has all durable subscriptions. */
    private void createTarget(AdminSession shard) throws JMSException {
        if (target.isQueue()) {
            shard.call(DestinationRequests.create(DestinationKind.QUEUE, target.destination()));
        }
    }

    private boolean hasMessages(AdminSession shard) throws JMSException {
        List<ListingRow> rows = new ArrayList<>();
        shard.list(DestinationRequests.list(DestinationKind.QUEUE, queue), rows::add);
        return rows.stream()
                .anyMatch(row -> row.name().equals(queue) && row.counts().messages() > 0);
    }

    @Override
    public void onUnfinished(AdminSession shard) throws JMSException {
        String blocker = isCarrier ? ShardHandover.carryOpenTransfer(shards, shard) : "";
        if (!blocker.isEmpty()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "shard is busy with another handover, repeat the command: shard=" + shard.shard() + " " + blocker);
        }
    }
}
