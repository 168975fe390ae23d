package io.epona.jms.admin;

import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.protocol.report.ReportType;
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
    private final Map<List<Object>, DurableSubscriptionInfo> subscriptions = new LinkedHashMap<>();

    /** @param isWanted selects destinations by name, and by whether they are queues */
    DefinitionCopier(List<AdminSession> sources, BiPredicate<String, Boolean> isWanted) throws JMSException {
        this.isWanted = isWanted;
        for (AdminSession source : sources) {
            source.list(DestinationRequests.list(DestinationKind.NONE, ""), row -> {
                if (isWanted.test(row.name(), row.kind() == DestinationKind.QUEUE)) {
                    destinations.merge(
                            List.of(row.kind(), row.name()),
                            row,
                            (known, other) -> known.properties().isEmpty() ? other : known);
                }
            });
            source.report(ReportType.SUBSCRIPTIONS.name(), "", row -> {
                DurableSubscriptionInfo info = DurableSubscriptions.info(ReportType.SUBSCRIPTIONS.read(row));
                if (isWanted.test(info.topic(), false)) {
                    subscriptions.putIfAbsent(List.of(info.clientId(), info.name()), info);
                }
            });
        }
    }

    void copyTo(List<AdminSession> targets) throws JMSException {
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
