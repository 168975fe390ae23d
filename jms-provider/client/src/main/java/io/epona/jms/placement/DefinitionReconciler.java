package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Gives a restored shard the definitions of the other shards, its <em>sources</em>. It adds what they have, but deletes
 * or overwrites only where a source's tombstone is later than the backup: a client that cannot route may have defined
 * something on the restored shard alone. Where the sources disagree, as in the middle of a change, it changes nothing.
 * For one thread; methods block.
 */
final class DefinitionReconciler {
    private final AdminSession restored;
    private final long backupMs;
    private final ShardMap map;
    private final Map<Integer, ShardDefinitions> sourcesByShard;
    private final List<ShardDefinitions> sources;
    private final ShardDefinitions own;
    private final Consumer<String> report;

    /** @param report receives a line for each definition that is deleted, or left as it is for lack of evidence */
    DefinitionReconciler(
            AdminSession restored,
            long backupMs,
            ShardMap map,
            Map<Integer, ShardDefinitions> sources,
            Consumer<String> report)
            throws JMSException {
        this.restored = restored;
        this.backupMs = backupMs;
        this.map = map;
        this.sourcesByShard = sources;
        this.sources = List.copyOf(sources.values());
        this.own = ShardDefinitions.read(restored);
        this.report = report;
    }

    /** Reconciles the subscriptions, the destinations and then their properties. It can be repeated after a failure. */
    void run() throws JMSException {
        Map<DefinitionKey, Map<String, String>> properties = new LinkedHashMap<>();
        // A topic can be deleted only after its subscriptions.
        for (DefinitionKey key : ShardDefinitions.keysOf(sources)) {
            if (key.subject() == DefinitionKey.Subject.SUBSCRIPTION) {
                reconcileSubscription(key);
            }
        }
        for (DefinitionKey key : ShardDefinitions.keysOf(sources)) {
            if (key.subject() != DefinitionKey.Subject.SUBSCRIPTION
                    && reconcileExistence(key)
                    && mayTakeProperties(key)) {
                properties.put(key, sources.get(0).properties(key));
            }
        }
        // All removals come first, since an old route could form a cycle with a new one.
        for (Map.Entry<DefinitionKey, Map<String, String>> wanted : properties.entrySet()) {
            Map<String, String> removals = new HashMap<>();
            own.properties(wanted.getKey()).keySet().forEach(property -> removals.put(property, null));
            removals.keySet().removeAll(wanted.getValue().keySet());
            set(wanted.getKey(), removals);
        }
        for (Map.Entry<DefinitionKey, Map<String, String>> wanted : properties.entrySet()) {
            set(wanted.getKey(), wanted.getValue());
        }
    }

    private void reconcileSubscription(DefinitionKey key) throws JMSException {
        List<ShardDefinitionRow> found = sources.stream()
                .map(source -> source.subscription(key))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        ShardDefinitionRow wanted = found.isEmpty() ? null : found.get(0);
        if (found.size() > 1 || wanted != null && (isDeletedOnAny(key) || isIncomplete(wanted))) {
            leave(key, "the other shards disagree");
        } else if (Objects.equals(wanted, own.subscription(key))) {
            return;
        } else if (own.has(key) && laterChanges(key).isEmpty()) {
            leave(key, "the other shards know no change after the backup");
        } else {
            if (own.has(key)) {
                long count = restored.call(SubscriptionRequests.delete(key.clientId(), key.name(), true))
                        .count();
                report.accept("deleted " + key.describe() + " messages=" + count);
            }
            if (wanted != null) {
                restored.call(SubscriptionRequests.create(wanted));
            }
        }
    }

    /**
     * Whether a subscription is missing on a source that has slots of its topic. It must then not be copied to shard 0,
     * whose copy tells clients that all shards have it.
     */
    private boolean isIncomplete(ShardDefinitionRow subscription) {
        return ShardSets.list(map.shardsOf(subscription.topic(), false)).stream()
                .map(sourcesByShard::get)
                .anyMatch(source -> source != null && !source.has(subscription.key()));
    }

    /** Creates or deletes a destination, and returns whether the sources still have it. */
    private boolean reconcileExistence(DefinitionKey key) throws JMSException {
        List<DefinitionChange> later = laterChanges(key);
        if (sources.stream().anyMatch(source -> source.has(key))) {
            if (isDeletedOnAny(key)) {
                leave(key, "the other shards disagree");
                return false;
            } else if (!own.has(key)) {
                restored.call(DestinationRequests.create(key.kind(), key.name()));
            }
            return true;
        } else if (later.isEmpty() || later.contains(DefinitionChange.PROPERTIES_SET)) {
            // It may still exist there, as one that was created by use and has lost its last property.
            return !later.isEmpty();
        }
        // A topic that still has subscriptions is in use again.
        delete(key, key.isQueue() && !later.contains(DefinitionChange.DELETED));
        return false;
    }

    private void delete(DefinitionKey key, boolean isForced) throws JMSException {
        try {
            long count = restored.call(DestinationRequests.delete(key.kind(), key.name(), isForced))
                    .count();
            report.accept("deleted " + key.describe() + " messages=" + count);
        } catch (JMSException e) {
            if (ErrorCode.DESTINATION_IN_USE.label().equals(e.getErrorCode())) {
                leave(key, "the other shards have deleted it, but here it has messages or subscriptions");
            } else if (!ErrorCode.NO_SUCH_DESTINATION.label().equals(e.getErrorCode())) {
                throw e;
            }
        }
    }

    private boolean mayTakeProperties(DefinitionKey key) {
        Map<String, String> wanted = sources.get(0).properties(key);
        if (sources.stream().anyMatch(source -> !source.properties(key).equals(wanted))) {
            leave(key, "the other shards disagree on its properties");
            return false;
        } else if (wanted.equals(own.properties(key))) {
            return false;
        } else if (!own.properties(key).isEmpty() && laterChanges(key).isEmpty()) {
            leave(key, "the other shards know no change of its properties after the backup");
            return false;
        }
        return true;
    }

    private void set(DefinitionKey key, Map<String, String> changes) throws JMSException {
        if (!changes.isEmpty()) {
            restored.call(DestinationRequests.setProperties(key.kind(), key.name(), false, changes));
        }
    }

    private List<DefinitionChange> laterChanges(DefinitionKey key) {
        return sources.stream()
                .map(source -> source.changeAfter(key, backupMs))
                .filter(Objects::nonNull)
                .toList();
    }

    private boolean isDeletedOnAny(DefinitionKey key) {
        return sources.stream().anyMatch(source -> source.hasDeleted(key));
    }

    private void leave(DefinitionKey key, String reason) {
        report.accept("left as it is, since " + reason + ": " + key.describe());
    }
}
