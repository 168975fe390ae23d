package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Gives shards the destinations, properties and durable subscriptions that other shards have and they lack. Blocks. */
final class DefinitionCopier {
    private final BiPredicate<String, Boolean> isWanted;
    private final Map<DefinitionKey, ListingRow> destinations = new LinkedHashMap<>();
    private final Map<DefinitionKey, ShardDefinitionRow> subscriptions = new LinkedHashMap<>();

    /** @param isWanted selects destinations by name, and by whether they are queues */
    DefinitionCopier(List<AdminSession> sources, BiPredicate<String, Boolean> isWanted) throws JMSException {
        this.isWanted = isWanted;
        for (AdminSession source : sources) {
            if (ShardState.read(source).isRestored()) {
                throw JmsExceptionFactory.of(
                        ErrorCode.WRONG_SHARD,
                        "a shard was restored alone and has old definitions, run epona shards resume first");
            }
            source.list(DestinationRequests.list(DestinationKind.NONE, ""), row -> {
                if (isWanted.test(row.name(), row.kind() == DestinationKind.QUEUE)) {
                    destinations.merge(
                            DefinitionKey.ofDestination(row.name(), row.kind() == DestinationKind.QUEUE),
                            row,
                            (known, other) -> known.properties().isEmpty() ? other : known);
                }
            });
            for (ShardDefinitionRow row : ShardDefinitions.subscriptionsOf(source)) {
                if (isWanted.test(row.topic(), false)) {
                    subscriptions.putIfAbsent(row.key(), row);
                }
            }
        }
    }

    private static String definitionOf(ShardDefinitionRow row) {
        return "topic=" + row.topic() + " shared=" + row.isShared() + " noLocal=" + row.isNoLocal() + " selector="
                + row.selector();
    }

    /**
     * Fails if a target has another definition of a subscription, and so would not keep its messages. Neither
     * definition is replaced, because nothing shows which is newer.
     */
    private void requireNoOtherDefinition(AdminSession target) throws JMSException {
        for (ShardDefinitionRow found : ShardDefinitions.subscriptionsOf(target)) {
            String wanted = definitionOf(subscriptions.getOrDefault(found.key(), found));
            if (!wanted.equals(definitionOf(found))) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE,
                        "durable subscription differs between shards, open it with its current definition from a client"
                                + " that routes, or delete it: clientId=" + found.clientId() + " subscription="
                                + found.name() + " one=(" + wanted + ") other=(" + definitionOf(found) + ")");
            }
        }
    }

    /** Fails if a target has another definition of a subscription. */
    void check(List<AdminSession> targets) throws JMSException {
        for (AdminSession target : targets) {
            requireNoOtherDefinition(target);
        }
    }

    /** Copies the missing definitions to the targets, after a {@link #check} of all of them. */
    void copyTo(List<AdminSession> targets) throws JMSException {
        check(targets);
        for (AdminSession target : targets) {
            copy(target, new DefinitionCopier(List.of(target), isWanted), key -> false);
        }
    }

    /**
     * Like {@link #copyTo}, but skips definitions that a target has deleted, so that it does not undo a deletion in
     * progress. If that deletion was of an earlier definition, {@link MissingDefinitionCopier} makes the copy once the
     * move needs it.
     */
    void copyUnlessDeleted(List<AdminSession> targets, ShardMap map) throws JMSException {
        check(targets);
        for (AdminSession target : targets) {
            DefinitionCopier own = new DefinitionCopier(List.of(target), isWanted);
            ShardDefinitions later = ShardDefinitions.read(target);
            // A destination that was created again by use is only on its own shards, so the others need the copy.
            copy(
                    target,
                    own,
                    key -> later.hasDeleted(key)
                            && (key.subject() == DefinitionKey.Subject.SUBSCRIPTION
                                    || ShardSets.contains(map.shardsOf(key.name(), key.isQueue()), target.shard())));
        }
    }

    private void copy(AdminSession target, DefinitionCopier own, Predicate<DefinitionKey> isSkipped)
            throws JMSException {
        for (Map.Entry<DefinitionKey, ListingRow> each : destinations.entrySet()) {
            ListingRow row = each.getValue();
            ListingRow known = own.destinations.get(each.getKey());
            if (isSkipped.test(each.getKey())) {
                continue;
            }
            if (!row.properties().isEmpty()
                    && (known == null || known.properties().isEmpty())) {
                target.call(DestinationRequests.setProperties(row.kind(), row.name(), true, row.properties()));
            } else if (known == null) {
                target.call(DestinationRequests.create(row.kind(), row.name()));
            }
        }
        for (ShardDefinitionRow row : subscriptions.values()) {
            if (!own.subscriptions.containsKey(row.key()) && !isSkipped.test(row.key())) {
                target.call(SubscriptionRequests.create(row));
            }
        }
    }
}
