package io.epona.system.model;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Two brokers as shards, with each destination whole on one of them. The seed chooses the shard whose URI clients have.
 */
final class TwoShards implements ModelBroker {
    private final List<ModelBroker> shards;
    private final Random random;
    private final int entry;

    /** @param onSecondShard the patterns of the destinations that are not on shard 0 */
    TwoShards(long seed, Supplier<ModelBroker> brokers, List<String> onSecondShard) {
        random = new Random(seed);
        entry = Math.floorMod(seed, 2);
        shards = List.of(brokers.get(), brokers.get());
        JmsCall.run(() -> {
            try (EponaAdmin admin = shards.get(0).connectOperator("")) {
                int added = admin.shards().add(shards.get(1).uri().replaceFirst("\\?.*", ""), MoveOptions.DEFAULT);
                for (String destinations : onSecondShard) {
                    admin.shards().move(destinations, List.of(added), false, MoveOptions.DEFAULT);
                }
            }
        });
    }

    @Override
    public List<Integer> ports() {
        return shards.get(entry).ports();
    }

    @Override
    public boolean isSecured() {
        return shards.getFirst().isSecured();
    }

    @Override
    public boolean takesCrash(Random chance) {
        return shards.getFirst().takesCrash(chance);
    }

    /**
     * The model's restart loses all non-persistent state, so both restart. Either goes first, while the other serves.
     */
    @Override
    public void restart(boolean isGraceful) {
        int first = random.nextInt(2);
        shards.get(first).restart(isGraceful);
        shards.get(1 - first).restart(isGraceful);
    }

    @Override
    public void closeOtherLinks(String connectionName) {
        JmsCall.run(() -> {
            try (EponaAdmin admin = shards.get(1 - entry).connectOperator("?shardRouting=0")) {
                List<Map<String, Object>> rows = new ArrayList<>();
                admin.forEachRow("connections", "", rows::add);
                rows.stream()
                        .filter(row -> connectionName.equals(row.get("name")))
                        // It may end by itself meanwhile.
                        .forEach(row -> JmsCall.attempt(() -> admin.closeConnection((String) row.get("connection"))));
            }
        });
    }

    @Override
    public void close() {
        try {
            shards.get(0).close();
        } finally {
            shards.get(1).close();
        }
    }
}
