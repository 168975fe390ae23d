package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the durable subscriptions and properties on which shards differ. It is no difference if only the shard of a
 * whole destination has them, since a client that cannot route defines them there alone. Methods block.
 */
public final class DefinitionComparison {
    private final ShardMap map;
    private final SortedMap<Integer, ShardDefinitions> shards = new TreeMap<>();

    /** @param missesMessages whether it is a durable subscription that a shard with slots of its topic lacks */
    public record Difference(String description, boolean missesMessages) {}

    private DefinitionComparison(ShardMap map, List<AdminSession> sessions) throws JMSException {
        this.map = map;
        for (AdminSession session : sessions) {
            shards.put(session.shard(), ShardDefinitions.read(session));
        }
    }

    /** Describes each difference. It reads twice if there is one, since a client may be in the middle of a change. */
    public static List<Difference> differences(ShardMap map, List<AdminSession> shards) throws JMSException {
        List<Difference> found = new DefinitionComparison(map, shards).differences();
        if (!found.isEmpty()) {
            found.retainAll(new DefinitionComparison(map, shards).differences());
        }
        return found;
    }

    private List<Difference> differences() {
        List<Difference> lines = new ArrayList<>();
        for (DefinitionKey key : ShardDefinitions.keysOf(shards.values())) {
            if (key.subject() == DefinitionKey.Subject.SUBSCRIPTION) {
                shards.values().stream()
                        .map(shard -> shard.subscription(key))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .ifPresent(row -> compare(key, row.topic(), shard -> shard.subscription(key), lines));
            } else {
                compare(key, key.name(), shard -> propertiesToMatch(shard, key), lines);
            }
        }
        return lines;
    }

    private static Map<String, String> propertiesToMatch(ShardDefinitions shard, DefinitionKey key) {
        return ShardDefinitionRow.mustMatch(shard.properties(key)) ? shard.properties(key) : null;
    }

    /** @param definitionOn returns null for a shard that has none */
    private void compare(
            DefinitionKey key, String destination, Function<ShardDefinitions, ?> definitionOn, List<Difference> lines) {
        int needing = map.isOnSeveralShards(destination, key.isQueue())
                ? map.shards()
                : map.shardsOf(destination, key.isQueue());
        List<Integer> lacking = new ArrayList<>();
        List<Object> definitions = new ArrayList<>();
        shards.forEach((number, shard) -> {
            Object definition = definitionOn.apply(shard);
            if (definition != null) {
                definitions.add(definition);
            } else if (ShardSets.contains(needing, number)) {
                lacking.add(number);
            }
        });
        String subject = key.subject() == DefinitionKey.Subject.SUBSCRIPTION
                ? key.describe() + " topic=" + destination
                : "properties of " + key.describe();
        if (!definitions.isEmpty() && !lacking.isEmpty()) {
            boolean missesMessages = key.subject() == DefinitionKey.Subject.SUBSCRIPTION
                    && (ShardSets.of(lacking) & map.shardsOf(destination, false)) != 0;
            lines.add(new Difference(subject + " missingOn=" + lacking, missesMessages));
        } else if (definitions.stream().distinct().count() > 1) {
            lines.add(new Difference(
                    subject + " variants=" + definitions.stream().distinct().count(), false));
        }
    }
}
