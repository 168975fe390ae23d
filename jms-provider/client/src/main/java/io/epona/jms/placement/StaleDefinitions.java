package io.epona.jms.placement;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Corrects the copies of definitions that have missed a deletion or a change, which a move would otherwise bring into
 * force. A client misses a shard that is being added, and one that cannot route misses all but its own.
 *
 * <p>The shards with slots of a destination, its <em>owners</em>, decide. Only the others are changed, and no deletion
 * is forced, so a copy with messages or consumers stays. For one thread; methods block.
 */
final class StaleDefinitions {
    private final ShardFanOut shards;
    private final ShardMap map;
    private final BiPredicate<String, Boolean> isWanted;
    private final Consumer<String> progress;
    private final Map<Integer, ShardDefinitions> definitions = new TreeMap<>();

    /** @param useStamp of a subscription, which changes when that is opened */
    private record Copy(int shard, DefinitionKey key, long useStamp) {}

    /** @param isWanted selects destinations by name, and by whether they are queues */
    StaleDefinitions(
            ShardFanOut shards, ShardMap map, BiPredicate<String, Boolean> isWanted, Consumer<String> progress) {
        this.shards = shards;
        this.map = map;
        this.isWanted = isWanted;
        this.progress = progress;
    }

    void correct() throws JMSException {
        Map<Copy, AdminRequest<?>> suspects = find();
        if (suspects.isEmpty()) {
            return;
        }
        for (AdminSession shard : shards.all()) {
            if (ShardState.read(shard).isRestored()) {
                return;
            }
        }
        // The shards are read one after the other, so a single reading may be torn by a change.
        Map<Copy, AdminRequest<?>> confirmed = find();
        confirmed.keySet().retainAll(suspects.keySet());
        for (Map.Entry<Copy, AdminRequest<?>> each : confirmed.entrySet()) {
            if (shards.map().version() > map.version()) {
                // The shard may be an owner by now.
                return;
            }
            apply(each.getKey(), each.getValue());
        }
    }

    private void apply(Copy copy, AdminRequest<?> request) throws JMSException {
        try {
            shards.on(copy.shard()).call(request);
            progress.accept("corrected an outdated definition: " + copy.key().describe() + " shard=" + copy.shard());
        } catch (JMSException e) {
            if (Thread.currentThread().isInterrupted() || !shards.isReachable(copy.shard())) {
                throw e;
            } else if (!ShardRouting.WHERE_PRESENT.isMissing(e)) {
                progress.accept("warning: an outdated definition stays: "
                        + copy.key().describe() + " shard=" + copy.shard() + " cause=" + e.getMessage());
            }
        }
    }

    /**
     * Finds the stale copies, each with the request that corrects it. Subscriptions come first, since their topic
     * cannot be deleted before them.
     */
    private Map<Copy, AdminRequest<?>> find() throws JMSException {
        for (int shard : map.addresses().keySet()) {
            definitions.put(shard, ShardDefinitions.read(shards.on(shard)));
        }
        List<DefinitionKey> keys = new ArrayList<>(ShardDefinitions.keysOf(definitions.values()));
        keys.sort(Comparator.comparing(key -> key.subject() != DefinitionKey.Subject.SUBSCRIPTION));
        Map<Copy, AdminRequest<?>> found = new LinkedHashMap<>();
        for (DefinitionKey key : keys) {
            for (int shard : definitions.keySet()) {
                AdminRequest<?> request = correction(key, shard);
                if (request != null) {
                    found.put(new Copy(shard, key, definitions.get(shard).useStamp(key)), request);
                }
            }
        }
        return found;
    }

    /** The request that corrects a shard's copy of a definition; null if that copy is not stale. */
    private AdminRequest<?> correction(DefinitionKey key, int shard) throws JMSException {
        ShardDefinitions own = definitions.get(shard);
        ShardDefinitionRow subscription = own.subscription(key);
        String name = subscription == null ? key.name() : subscription.topic();
        if (!own.has(key) || !isWanted.test(name, key.isQueue())) {
            return null;
        }
        List<Integer> owners = ShardSets.list(map.shardsOf(name, key.isQueue()));
        ShardDefinitions home = definitions.get(owners.get(0));
        boolean hasMissedChange = own.changedMs(key) == 0 && home.changedMs(key) != 0;
        if (owners.contains(shard) || subscription != null && own.useStamp(key) == 0) {
            return null;
        } else if (subscription == null && isDeletedOn(owners, key)) {
            return DestinationRequests.delete(key.kind(), name, false);
        } else if (subscription == null) {
            Map<String, String> wanted = home.properties(key);
            boolean isOutdated = hasMissedChange
                    && !own.properties(key).equals(wanted)
                    && (ShardDefinitionRow.mustMatch(wanted) || ShardDefinitionRow.mustMatch(own.properties(key)));
            return isOutdated ? own.replaceProperties(key, wanted) : null;
        } else if (owners.stream().noneMatch(owner -> definitions.get(owner).has(key))) {
            return SubscriptionRequests.delete(key.clientId(), key.name(), false);
        }
        return hasMissedChange && home.has(key) && !subscription.equals(home.subscription(key))
                ? SubscriptionRequests.replace(home.subscription(key), own.useStamp(key), false)
                : null;
    }

    /**
     * Whether all owners have deleted a destination. Their destinations are listed too, because the definitions leave
     * out one that was created again by use.
     */
    private boolean isDeletedOn(List<Integer> owners, DefinitionKey key) throws JMSException {
        List<String> names = new ArrayList<>();
        for (int owner : owners) {
            if (!definitions.get(owner).hasDeleted(key)) {
                return false;
            }
            shards.on(owner).list(DestinationRequests.list(key.kind(), key.name()), row -> names.add(row.name()));
        }
        return !names.contains(key.name());
    }
}
