package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.jms.request.DestinationRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardDefinitionRow;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the shards that lack their part of a partitioned destination, and would reject the users who may not create it.
 * Such a shard has missed the creation, or has deleted its idle part under earlier permissions. Blocks.
 */
final class MissingParts {
    private MissingParts() {}

    /** Returns the {@linkplain ShardSets set} of those shards for each destination that has any. */
    static Map<DefinitionKey, Integer> find(ShardFanOut shards, ShardMap map) throws JMSException {
        Map<DefinitionKey, Integer> missing = new LinkedHashMap<>();
        for (AdminSession shard : shards.all()) {
            for (ShardDefinitionRow row :
                    shard.rows(ReportType.SHARD_DEFINITIONS, ShardDefinitionRow.RESTRICTED_PARTS)) {
                missing.put(row.key(), map.shardsOf(row.name(), row.key().isQueue()));
            }
        }
        for (AdminSession shard : missing.isEmpty() ? List.<AdminSession>of() : shards.all()) {
            shard.list(DestinationRequests.list(DestinationKind.NONE, ""), row -> {
                DefinitionKey key = DefinitionKey.ofDestination(row.name(), row.kind() == DestinationKind.QUEUE);
                missing.computeIfPresent(key, (unused, set) -> set & ~ShardSets.of(shard.shard()));
            });
        }
        missing.values().removeIf(set -> set == 0);
        return missing;
    }
}
