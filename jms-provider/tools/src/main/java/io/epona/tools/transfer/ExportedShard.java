package io.epona.tools.transfer;

import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;

/** Which shard of which deployment the exported broker is. */
public record ExportedShard(int shard, ShardMap map) {
    private static final String SHARDS = "shards";

    static ExportedShard of(ImportedFields fields) throws InvalidImportException {
        int shard = fields.number("shard", 0, ShardMap.MAX_SHARDS - 1);
        try {
            return new ExportedShard(shard, ShardMap.parse(fields.requiredText("map")));
        } catch (IllegalArgumentException e) {
            throw new InvalidImportException("shard map is invalid: " + e.getMessage());
        }
    }

    Row row() {
        return new Columns(shard, map.toString());
    }

    private record Columns(int shard, String map) implements Row {}

    /** Reads the set of shards of a cross-shard transaction; 0 for any other. */
    static int readShards(ImportedFields fields) throws InvalidImportException {
        int shards = 0;
        for (long shard : fields.list(SHARDS, Long.class)) {
            if (shard < 0 || shard >= ShardMap.MAX_SHARDS) {
                throw new InvalidImportException("no such shard: field=" + SHARDS + " value=" + shard);
            }
            shards |= ShardSets.of((int) shard);
        }
        return shards;
    }
}
