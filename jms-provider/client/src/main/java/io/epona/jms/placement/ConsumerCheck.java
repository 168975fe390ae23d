package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.report.ConsumerRow;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the connected consumers that cannot route, and whose destinations a change takes from their shard, and those
 * that can block a move. Methods block.
 */
final class ConsumerCheck {
    private final ShardFanOut shards;
    private final ShardMap after;
    private final Findings findings;

    /** @param after the map once the change has ended */
    ConsumerCheck(ShardFanOut shards, ShardMap after, Findings findings) {
        this.shards = shards;
        this.after = after;
        this.findings = findings;
    }

    /** Checks the consumers of a shard that gives up slots. */
    void checkMoved(AdminSession shard) throws JMSException {
        Map<Integer, List<String>> absentGateways = new HashMap<>();
        for (ConsumerRow consumer :
                withoutRouting(shard, name -> name.shardsIn(after) != ShardSets.of(shard.shard()))) {
            int serving = DestinationName.parse(consumer.destination()).shardsIn(after);
            int target = ShardSets.lowest(serving);
            if (!absentGateways.containsKey(target)) {
                ShardRow row = shards.on(target).rows(ReportType.SHARD, "").get(0);
                absentGateways.put(target, List.of(row.absentGateways().split(",")));
            }
            String values = describe(consumer, shard);
            if (Integer.bitCount(serving) > 1) {
                findings.cutOff("consumer cannot route, and its destination will be on several shards", values);
            } else if (absentGateways.get(target).contains(consumer.protocol())) {
                findings.cutOff("consumer's new shard has no port for its protocol", values + " newShard=" + target);
            } else {
                findings.warn(
                        "consumer cannot route, and must connect to its new shard after the move",
                        values + " newShard=" + target);
            }
        }
    }

    /** Warns of a source's consumers that do not acknowledge, since a message in flight cannot be handed over. */
    void checkUnacknowledged(AdminSession source, ShardRule rule) throws JMSException {
        for (ConsumerRow consumer : source.rows(ReportType.CONSUMERS, ConsumerRow.NOT_ACKNOWLEDGING)) {
            DestinationName name = DestinationName.parse(consumer.destination());
            if (!name.isTemporary() && rule.concerns(name.name(), name.isQueue())) {
                findings.warn(
                        "consumer is not acknowledging, which can block the move and its cancellation",
                        describe(consumer, source) + " unacknowledged=" + consumer.unacknowledged());
            }
        }
    }

    /**
     * Checks the consumers of the only shard before it gets a second. Dead letters and check requests then arise on
     * both.
     */
    void checkOnlyShard(AdminSession shard) throws JMSException {
        Set<DestinationName> deadLetters = shard.rows(ReportType.DESTINATIONS, "").stream()
                .filter(DestinationRow::isDeadLetterQueue)
                .map(row -> DestinationName.parse(row.destination()))
                .collect(Collectors.toSet());
        Predicate<DestinationName> isOnEveryShard = name -> deadLetters.contains(name)
                || name.isQueue() && name.name().startsWith(TransactionStatusCheckProtocol.queueOf(""));
        for (ConsumerRow consumer : withoutRouting(shard, isOnEveryShard)) {
            findings.cutOff("consumer cannot route, and every shard will have its queue", describe(consumer, shard));
        }
    }

    private static List<ConsumerRow> withoutRouting(AdminSession shard, Predicate<DestinationName> isAffected)
            throws JMSException {
        List<ConsumerRow> found = new ArrayList<>();
        for (ConsumerRow consumer : shard.rows(ReportType.CONSUMERS, ConsumerRow.WITHOUT_ROUTING)) {
            DestinationName name = DestinationName.parse(consumer.destination());
            if (!consumer.isClosed() && !name.isTemporary() && isAffected.test(name)) {
                found.add(consumer);
            }
        }
        return found;
    }

    private static String describe(ConsumerRow consumer, AdminSession shard) {
        return "destination=" + consumer.destination() + " protocol=" + consumer.protocol() + " connection="
                + consumer.connection() + " address=" + consumer.address() + " shard=" + shard.shard();
    }
}
