package io.epona.jms.placement;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.DestinationRequests;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import jakarta.jms.JMSException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One shard's durable subscriptions, declared destinations, properties and tombstones, as they were read. */
final class ShardDefinitions {
    private final Map<DefinitionKey, ShardDefinitionRow> subscriptions = new LinkedHashMap<>();
    private final Map<DefinitionKey, Map<String, String>> destinations = new LinkedHashMap<>();
    private final Map<DefinitionKey, ShardDefinitionRow> changes = new LinkedHashMap<>();

    private final Map<DefinitionKey, Long> useStamps = new HashMap<>();

    private ShardDefinitions() {}

    /** Reads a shard's definitions, and blocks. */
    static ShardDefinitions read(AdminSession shard) throws JMSException {
        ShardDefinitions read = new ShardDefinitions();
        shard.report(ReportType.SHARD_DEFINITIONS.name(), "", ReportType.SHARD_DEFINITIONS.reading(read::add));
        return read;
    }

    /** Reads only the durable subscriptions, from a shard of any release. Blocks. */
    static List<ShardDefinitionRow> subscriptionsOf(AdminSession shard) throws JMSException {
        return shard.rows(ReportType.SUBSCRIPTIONS, "").stream()
                .map(row -> ShardDefinitionRow.ofSubscription(
                        DefinitionKey.ofSubscription(row.clientId(), row.subscription()),
                        row.topic(),
                        row.selector(),
                        row.isShared(),
                        row.isNoLocal()))
                .toList();
    }

    private void add(ShardDefinitionRow row) {
        DefinitionKey key = row.key();
        if (!row.change().isEmpty()) {
            changes.put(key, row);
        } else if (key.subject() == DefinitionKey.Subject.SUBSCRIPTION) {
            subscriptions.put(key, row.withUseStamp(0));
            useStamps.put(key, row.useStamp());
        } else {
            Map<String, String> properties = destinations.computeIfAbsent(key, unused -> new HashMap<>());
            if (!row.property().isEmpty()) {
                properties.put(row.property(), row.value());
            }
        }
    }

    /** The keys of all definitions and tombstones of these shards. */
    static Set<DefinitionKey> keysOf(Collection<ShardDefinitions> shards) {
        Set<DefinitionKey> keys = new LinkedHashSet<>();
        for (ShardDefinitions shard : shards) {
            keys.addAll(shard.destinations.keySet());
            keys.addAll(shard.subscriptions.keySet());
            keys.addAll(shard.changes.keySet());
        }
        return keys;
    }

    /** Whether the shard has the subscription, or a destination that is declared or has properties. */
    boolean has(DefinitionKey key) {
        return subscriptions.containsKey(key) || destinations.containsKey(key);
    }

    /** A subscription's definition; null if the shard lacks it. */
    ShardDefinitionRow subscription(DefinitionKey key) {
        return subscriptions.get(key);
    }

    /** See {@link ShardDefinitionRow#useStamp}. */
    long useStamp(DefinitionKey key) {
        return useStamps.getOrDefault(key, 0L);
    }

    /** A destination's properties; empty if the shard lacks the destination. */
    Map<String, String> properties(DefinitionKey key) {
        return destinations.getOrDefault(key, Map.of());
    }

    /** The last change of a definition, if that came after a time; otherwise null. */
    DefinitionChange changeAfter(DefinitionKey key, long timeMs) {
        ShardDefinitionRow row = changes.get(key);
        return row == null || row.changedMs() <= timeMs ? null : DefinitionChange.valueOf(row.change());
    }

    /** The time of the last change of a definition; 0 if the shard has no tombstone of it. */
    long changedMs(DefinitionKey key) {
        return changes.containsKey(key) ? changes.get(key).changedMs() : 0;
    }

    /** Whether the shard lacks a definition because it has deleted it. */
    boolean hasDeleted(DefinitionKey key) {
        DefinitionChange change = changeAfter(key, Long.MIN_VALUE);
        return !has(key) && change != null && change != DefinitionChange.PROPERTIES_SET;
    }

    /**
     * The request that gives this shard's destination other properties, unless it has been changed since it was read.
     */
    AdminRequest<Void> replaceProperties(DefinitionKey key, Map<String, String> wanted) {
        Map<String, String> edits = new HashMap<>();
        properties(key).keySet().forEach(property -> edits.put(property, null));
        edits.putAll(wanted);
        edits.entrySet().removeAll(properties(key).entrySet());
        return DestinationRequests.setProperties(key.kind(), key.name(), true, edits, changedMs(key) + 1);
    }
}
