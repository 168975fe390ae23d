package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Gives shards the destinations, properties and durable subscriptions that other shards have and they lack. Blocks. */
final class DefinitionCopier {
    private final BiPredicate<String, Boolean> isWanted;
    private final Map<List<Object>, ListingRow> destinations = new LinkedHashMap<>();
    private final Map<List<Object>, DurableSubscriptionInfo> subscriptions = new LinkedHashMap<>();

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
            for (DurableSubscriptionInfo info : subscriptionsOf(source)) {
                if (isWanted.test(info.topic(), false)) {
                    subscriptions.putIfAbsent(keyOf(info), info);
                }
            }
        }
    }

    static List<DurableSubscriptionInfo> subscriptionsOf(AdminSession shard) throws JMSException {
        List<DurableSubscriptionInfo> infos = new ArrayList<>();
        shard.report(
                ReportType.SUBSCRIPTIONS.name(),
                "",
                row -> infos.add(DurableSubscriptions.info(ReportType.SUBSCRIPTIONS.read(row))));
        return infos;
    }

    static List<Object> keyOf(DurableSubscriptionInfo info) {
        return List.of(info.clientId(), info.name());
    }

    private static String definitionOf(DurableSubscriptionInfo info) {
        return "topic=" + info.topic() + " shared=" + info.isShared() + " noLocal=" + info.isNoLocal() + " selector="
                + info.selector();
    }

    /** The target would not keep the subscription's messages. Nothing tells which definition is the newer, so neither is replaced. */
    private void requireNoOtherDefinition(AdminSession target) throws JMSException {
        for (DurableSubscriptionInfo found : subscriptionsOf(target)) {
            String wanted = definitionOf(subscriptions.getOrDefault(keyOf(found), found));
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
            for (Map.Entry<List<Object>, DurableSubscriptionInfo> each : subscriptions.entrySet()) {
                if (!own.subscriptions.containsKey(each.getKey())) {
                    target.call(SubscriptionRequests.create(each.getValue()));
                }
            }
        }
    }
}
