package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.jms.shard.SlowChangeCheck;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.report.ShardHealthRow;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Repairs the definitions of destinations on several shards after an interrupted change. A whole destination needs no
 * repair: its only shard either has the change or not, and a client that cannot route may change it there alone.
 *
 * <p>No shard can tell an interrupted change from a slow one. A repair therefore waits until the difference has lasted
 * a while, and must be harmless even if the change goes on. On a shard where a definition can get messages, a repair
 * only adds it, which undoes a partial deletion, or removes a copy that it has added itself. Properties are set only if
 * they have not changed since they were read, and a subscription is replaced only if nobody has opened it since. For
 * one thread; methods block.
 */
final class DefinitionRepairer {
    private static final AsyncLogger LOG = AsyncLogger.of(DefinitionRepairer.class);
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How often the definitions are listed although the shards' hashes agree. The hashes leave out declared
     * destinations without properties.
     */
    private static final long LISTING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** Tombstones of different shards that are closer than this may be of the same change. */
    private static final long CLOCK_SKEW_MS = 1_000;

    private final SortedMap<Integer, ShardDefinitions> definitions = new TreeMap<>();
    private Map<DefinitionKey, Difference> differences = new HashMap<>();

    /** The set of shards to which each definition was copied, until the shards are seen to agree on it. */
    private final Map<DefinitionKey, Integer> copies = new HashMap<>();

    private ShardFanOut shards;
    private ShardMap map;
    private long checkedNs;
    private long listedNs;

    /** @param state the map's version, and what each shard has of one definition */
    private record Difference(List<Object> state, long sinceNs, boolean hasFailed) {}

    private interface Repair {
        void run() throws JMSException;
    }

    /** Compares the shards if that is due. All must be reachable. */
    void step(ShardFanOut fanOut, long nowNs) throws JMSException {
        if (map != null && nowNs - checkedNs < INTERVAL_NS) {
            return;
        }
        listedNs = map == null ? nowNs : listedNs;
        shards = fanOut;
        map = fanOut.map();
        checkedNs = nowNs;
        Map<DefinitionKey, Difference> earlier = differences;
        differences = new HashMap<>();
        if (map.moving() != null || map.addresses().size() == 1 || !mayDiffer(!earlier.isEmpty())) {
            copies.clear();
            return;
        }
        listedNs = nowNs;
        try {
            for (int shard : map.addresses().keySet()) {
                definitions.put(shard, ShardDefinitions.read(shards.on(shard)));
            }
            for (DefinitionKey key : ShardDefinitions.keysOf(definitions.values())) {
                List<Repair> repairs = key.subject() == DefinitionKey.Subject.SUBSCRIPTION
                        ? subscriptionRepairs(key)
                        : destinationRepairs(key);
                if (!repairs.isEmpty()) {
                    differences.put(key, repairIfDue(key, repairs, earlier.get(key)));
                }
            }
            MissingParts.find(shards, map).forEach((key, lacking) -> {
                if (!differences.containsKey(key)) {
                    differences.put(key, repairIfDue(key, partRepairs(key, lacking), earlier.get(key)));
                }
            });
            copies.keySet().retainAll(differences.keySet());
        } finally {
            definitions.clear();
        }
    }

    /**
     * Whether the shards' definitions must be listed and compared, which equal hashes usually make unnecessary. It is
     * false while a restored shard awaits its reconciliation.
     */
    private boolean mayDiffer(boolean hasDiffered) throws JMSException {
        Set<Long> hashes = new HashSet<>();
        for (int shard : map.addresses().keySet()) {
            ShardHealthRow health = shards.on(shard)
                    .session()
                    .administration()
                    .firstRow(ReportType.SHARD, "")
                    .orElseThrow()
                    .health();
            if (health.restoredFromMs() != 0) {
                return false;
            }
            hashes.add(health.definitionsHash());
        }
        return hashes.size() > 1 || hasDiffered || checkedNs - listedNs >= LISTING_INTERVAL_NS;
    }

    private Difference repairIfDue(DefinitionKey key, List<Repair> repairs, Difference earlier) {
        List<Object> state = new ArrayList<>(List.of(map.version()));
        boolean isRedefined = variantsOf(key).size() > 1;
        for (ShardDefinitions shard : definitions.values()) {
            state.add(Arrays.asList(
                    shard.has(key), shard.subscription(key), shard.properties(key), shard.changedMs(key)));
            // A stamp must be older than what the other shards have reported, and so comes from an earlier listing.
            state.add(isRedefined ? shard.useStamp(key) : 0);
        }
        if (earlier == null || !earlier.state().equals(state)) {
            return new Difference(state, checkedNs, false);
        } else if (checkedNs - earlier.sinceNs() < SlowChangeCheck.REPAIR_DELAY_NS) {
            return earlier;
        }
        try {
            for (Repair repair : repairs) {
                repair.run();
            }
            return new Difference(state, checkedNs, false);
        } catch (JMSException e) {
            if (!earlier.hasFailed()) {
                LOG.warn("definition cannot be repaired: {} cause={}", key.describe(), e.getMessage());
            }
            return new Difference(state, checkedNs, true);
        }
    }

    /** The definitions of a subscription, in the order of the shards. */
    private List<ShardDefinitionRow> variantsOf(DefinitionKey key) {
        return definitions.values().stream()
                .map(shard -> shard.subscription(key))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private List<Repair> subscriptionRepairs(DefinitionKey key) {
        List<ShardDefinitionRow> variants = variantsOf(key);
        if (variants.size() > 1) {
            return redefinitionRepairs(key, variants);
        } else if (variants.isEmpty() || !map.isOnSeveralShards(variants.get(0).topic(), false)) {
            return List.of();
        }
        ShardDefinitionRow row = variants.get(0);
        List<Integer> withSlots = ShardSets.list(map.shardsOf(row.topic(), false));
        boolean isDeleted =
                withSlots.stream().allMatch(shard -> definitions.get(shard).hasDeleted(key)) || hasOnlyCopiesLeft(key);
        List<Repair> repairs = new ArrayList<>();
        // In descending order, because the copy on shard 0 tells clients that all shards have it.
        definitions.forEach((shard, found) -> {
            if (isDeleted && found.has(key)) {
                repairs.add(0, () -> deleteIfEmpty(key, shard));
            } else if (!isDeleted && !found.has(key)) {
                repairs.add(0, () -> copy(row, shard));
            }
        });
        return repairs;
    }

    /**
     * The repairs for a subscription with different definitions. An application can only have opened the definition of
     * shard 0, which is changed last, or one that all shards of its topic have. Any other stems from a failed call, and
     * is undone with its messages. If both valid kinds exist, either may be in use, so only empty copies are replaced.
     */
    private List<Repair> redefinitionRepairs(DefinitionKey key, List<ShardDefinitionRow> variants) {
        ShardDefinitions first = definitions.get(0);
        ShardDefinitionRow wanted = variants.stream()
                .filter(variant -> !variant.equals(first.subscription(key)) && isOnItsShards(variant))
                .findFirst()
                .orElse(variants.get(0));
        List<Repair> repairs = new ArrayList<>();
        definitions.forEach((shard, found) -> {
            if (found.has(key) && !wanted.equals(found.subscription(key))) {
                boolean isUnconfirmed = wanted.equals(first.subscription(key))
                        && found.changedMs(key) > first.changedMs(key) + CLOCK_SKEW_MS;
                repairs.add(0, () -> replace(wanted, shard, isUnconfirmed));
            }
        });
        return repairs;
    }

    private boolean isOnItsShards(ShardDefinitionRow row) {
        return ShardSets.list(map.shardsOf(row.topic(), false)).stream()
                .allMatch(shard -> row.equals(definitions.get(shard).subscription(row.key())));
    }

    private void replace(ShardDefinitionRow row, int shard, boolean isUnconfirmed) throws JMSException {
        long useStamp = definitions.get(shard).useStamp(row.key());
        if (useStamp == 0) {
            throw JmsExceptionFactory.of(ErrorCode.SUBSCRIPTION_IN_USE, "it has a consumer: shard=" + shard);
        }
        shards.on(shard).call(SubscriptionRequests.replace(row, useStamp, isUnconfirmed));
        LOG.warn(
                "replaced a subscription after an interrupted redefinition; it lacks the shard's earlier messages: {} topic={} shard={}",
                row.key().describe(),
                row.topic(),
                shard);
    }

    /**
     * Whether a definition has been deleted everywhere except where this repairer has copied it. Those copies must not
     * bring it back.
     */
    private boolean hasOnlyCopiesLeft(DefinitionKey key) {
        return copies.containsKey(key)
                && definitions.keySet().stream()
                        .filter(shard -> !ShardSets.contains(copies.get(key), shard))
                        .allMatch(shard -> definitions.get(shard).hasDeleted(key));
    }

    private void copy(ShardDefinitionRow row, int shard) throws JMSException {
        copies.merge(row.key(), ShardSets.of(shard), (earlier, added) -> earlier | added);
        shards.on(shard).call(SubscriptionRequests.create(row));
        LOG.warn(
                "copied a subscription after an interrupted change; it lacks the shard's earlier messages: {} topic={} shard={}",
                row.key().describe(),
                row.topic(),
                shard);
    }

    /**
     * Deletes a leftover subscription from a shard that has no slots of its topic, or only this repairer's copy. The
     * shard rejects that if the subscription is in use.
     */
    private void deleteIfEmpty(DefinitionKey key, int shard) throws JMSException {
        shards.on(shard).call(SubscriptionRequests.delete(key.clientId(), key.name(), false));
        LOG.info("finished an interrupted deletion: {} shard={}", key.describe(), shard);
    }

    /**
     * The repairs for a queue or topic. A partial deletion is undone or finished like that of a subscription. A
     * destination that each shard deletes by itself when it is idle needs no repair.
     */
    private List<Repair> destinationRepairs(DefinitionKey key) {
        List<Integer> deleted = shardsWhere(shard -> shard.hasDeleted(key));
        List<Integer> holders = shardsWhere(shard -> shard.has(key));
        if (deleted.isEmpty() || holders.isEmpty() || !map.isOnSeveralShards(key.name(), key.isQueue())) {
            return propertyRepairs(key);
        }
        Map<String, String> wanted = definitions.get(holders.get(0)).properties(key);
        if (!wanted.isEmpty() && !ShardDefinitionRow.mustMatch(wanted)) {
            return List.of();
        }
        long deletedMs = deleted.stream()
                .mapToLong(shard -> definitions.get(shard).changedMs(key))
                .min()
                .orElseThrow();
        // Shard 0 is changed first, so a holder with a later change is where a new definition has begun.
        boolean isRedefined = holders.stream()
                .map(definitions::get)
                .anyMatch(holder -> holder.changedMs(key) > deletedMs + CLOCK_SKEW_MS);
        boolean isDeleted = hasOnlyCopiesLeft(key)
                || !isRedefined
                        && !holders.contains(0)
                        && deleted.containsAll(ShardSets.list(map.shardsOf(key.name(), key.isQueue())));
        return isDeleted
                ? holders.stream()
                        .<Repair>map(shard -> () -> deleteIfUnused(key, shard))
                        .toList()
                : deleted.stream()
                        .<Repair>map(shard -> () -> restore(key, wanted, shard))
                        .toList();
    }

    private List<Repair> partRepairs(DefinitionKey key, int lacking) {
        Map<String, String> properties = definitions.values().stream()
                .map(shard -> shard.properties(key))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(Map.of());
        return ShardSets.list(lacking).stream()
                .<Repair>map(shard -> () -> restore(key, properties, shard))
                .toList();
    }

    private List<Integer> shardsWhere(Predicate<ShardDefinitions> condition) {
        return definitions.keySet().stream()
                .filter(shard -> condition.test(definitions.get(shard)))
                .toList();
    }

    private void deleteIfUnused(DefinitionKey key, int shard) throws JMSException {
        shards.on(shard).call(DestinationRequests.delete(key.kind(), key.name(), false));
        LOG.info("finished an interrupted deletion: {} shard={}", key.describe(), shard);
    }

    private void restore(DefinitionKey key, Map<String, String> properties, int shard) throws JMSException {
        copies.merge(key, ShardSets.of(shard), (earlier, added) -> earlier | added);
        long sinceMs = definitions.get(shard).changedMs(key) + 1;
        shards.on(shard).call(DestinationRequests.setProperties(key.kind(), key.name(), true, properties, sinceMs));
        LOG.warn("copied a destination after an interrupted change: {} shard={}", key.describe(), shard);
    }

    /**
     * The repairs for differing properties. They are taken from the lowest shard that has recorded a change, because
     * clients change the shards in ascending order.
     */
    private List<Repair> propertyRepairs(DefinitionKey key) {
        ShardDefinitions source = definitions.values().stream()
                .filter(shard -> shard.changedMs(key) != 0)
                .findFirst()
                .orElse(null);
        if (source == null
                || source.changeAfter(key, 0) != DefinitionChange.PROPERTIES_SET
                || !map.isOnSeveralShards(key.name(), key.isQueue())) {
            return List.of();
        }
        Map<String, String> wanted = source.properties(key);
        List<Repair> repairs = new ArrayList<>();
        definitions.forEach((shard, target) -> {
            Map<String, String> found = target.properties(key);
            if (!found.equals(wanted)
                    && (ShardDefinitionRow.mustMatch(wanted) || ShardDefinitionRow.mustMatch(found))
                    && target.changedMs(key) + CLOCK_SKEW_MS < source.changedMs(key)) {
                repairs.add(() -> setProperties(key, wanted, shard));
            }
        });
        return repairs;
    }

    private void setProperties(DefinitionKey key, Map<String, String> wanted, int shard) throws JMSException {
        shards.on(shard).call(definitions.get(shard).replaceProperties(key, wanted));
        LOG.warn("finished an interrupted change of properties: {} shard={}", key.describe(), shard);
    }
}
