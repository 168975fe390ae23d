package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Gives shards the destinations, properties and durable subscriptions that other shards have and they lack. Blocks. */
final class DefinitionCopier {
    private final BiPredicate<String, Boolean> isWanted;
    private final Map<List<Object>, ListingRow> destinations = new LinkedHashMap<>();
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
                            List.of(row.kind(), row.name()),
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

    /** The target would not keep the subscription's messages. Nothing tells which definition is the newer, so neither is replaced. */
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

    /** Fails before it changes anything if a target has another definition of a subscription. */
    void copyTo(List<AdminSession> targets) throws JMSException {
        for (AdminSession target : targets) {
            requireNoOtherDefinition(target);
        }
        for (AdminSession target : targets) {
            DefinitionCopier own = new DefinitionCopier(List.of(target), isWanted);
            for (Map.Entry<List<Object>, ListingRow> each : destinations.entrySet()) {
                ListingRow row = each.getValue();
                ListingRow known = own.destinations.get(each.getKey());
                if (!row.properties().isEmpty()
                        && (known == null || known.properties().isEmpty())) {
                    target.call(DestinationRequests.setProperties(row.kind(), row.name(), true, row.properties()));
                } else if (known == null) {
                    target.call(DestinationRequests.create(row.kind(), row.name()));
                }
            }
            for (Map.Entry<DefinitionKey, ShardDefinitionRow> each : subscriptions.entrySet()) {
                if (!own.subscriptions.containsKey(each.getKey())) {
                    target.call(SubscriptionRequests.create(each.getValue()));
                }
            }
        }
    }
}
