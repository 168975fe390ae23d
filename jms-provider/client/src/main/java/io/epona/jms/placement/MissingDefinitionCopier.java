package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.reason.MoveBlocker.Kind;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Gives the targets of a move the destinations and durable subscriptions that a source has, although the move's first
 * copy lacks them.
 */
final class MissingDefinitionCopier {
    /**
     * How long a definition must be missing before it is copied. One that is being deleted is also missing on some
     * shards, but only briefly.
     */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    private final ShardFanOut shards;
    private final ShardRule rule;
    private final AdminSession source;
    private final LongSupplier nanoTime;
    private List<?> lastMissing = List.of();
    private long sinceNs;

    private record Missing(int target, ShardDefinitionRow subscription) {
        MoveBlocker blocker() {
            return new MoveBlocker(
                    Kind.MISSING_SUBSCRIPTION,
                    "subscription=" + subscription.name() + " clientId=" + subscription.clientId() + " missingOn="
                            + target);
        }
    }

    MissingDefinitionCopier(ShardFanOut shards, ShardRule rule, AdminSession source, LongSupplier nanoTime) {
        this.shards = shards;
        this.rule = rule;
        this.source = source;
        this.nanoTime = nanoTime;
    }

    /**
     * Copies a definition if the first blocker says that a target refuses a transfer for lack of it. Returns the
     * blockers unchanged.
     */
    List<MoveBlocker> repair(List<MoveBlocker> blockers) throws JMSException {
        Kind kind = blockers.isEmpty() ? Kind.OTHER : blockers.get(0).kind();
        if (kind == Kind.MISSING_SUBSCRIPTION) {
            copySubscriptions();
        } else if (kind == Kind.MISSING_DESTINATION
                && hasLasted(List.of(blockers.get(0).destination()))) {
            DefinitionKey missing = blockers.get(0).destination();
            List<AdminSession> targets = new ArrayList<>();
            for (int target : ShardSets.list(rule.targets())) {
                targets.add(shards.on(target));
            }
            new DefinitionCopier(
                            List.of(source),
                            (name, isQueue) -> missing.equals(DefinitionKey.ofDestination(name, isQueue))
                                    && rule.concerns(name, isQueue))
                    .copyTo(targets);
        }
        return blockers;
    }

    /**
     * Copies the rule's subscriptions that a target has lacked for a while, and describes those that are still missing.
     */
    List<MoveBlocker> copySubscriptions() throws JMSException {
        List<ShardDefinitionRow> wanted = ShardDefinitions.subscriptionsOf(source).stream()
                .filter(row -> rule.concerns(row.topic(), false))
                .toList();
        List<Missing> missing = new ArrayList<>();
        for (int target : ShardSets.list(wanted.isEmpty() ? 0 : rule.targets())) {
            Set<DefinitionKey> known = ShardDefinitions.subscriptionsOf(shards.on(target)).stream()
                    .map(ShardDefinitionRow::key)
                    .collect(Collectors.toSet());
            wanted.stream()
                    .filter(row -> !known.contains(row.key()))
                    .forEach(row -> missing.add(new Missing(target, row)));
        }
        List<MoveBlocker> blockers = missing.stream().map(Missing::blocker).toList();
        if (!hasLasted(blockers)) {
            return blockers;
        }
        for (Missing each : missing) {
            shards.on(each.target()).call(SubscriptionRequests.create(each.subscription()));
        }
        return List.of();
    }

    /** Whether the same definitions have been missing throughout the delay. If so, the delay starts again. */
    private boolean hasLasted(List<?> missing) {
        if (!missing.equals(lastMissing)) {
            lastMissing = missing;
            sinceNs = nanoTime.getAsLong();
            return false;
        } else if (nanoTime.getAsLong() - sinceNs < DELAY_NS) {
            return false;
        }
        lastMissing = List.of();
        return true;
    }
}
