package io.epona.protocol.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.GroupHash;
import io.epona.protocol.Protocol;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ShardMapTest {
    private static ShardMap mapOf(int shardCount) {
        ShardMap map = ShardMap.first(1, "epona://host0");
        for (int shard = 1; shard < shardCount; shard++) {
            map = map.withShard("epona://host" + shard);
        }
        return map;
    }

    private static ShardRule rule(String destinations, int shards) {
        return ShardRule.onFirstShard(destinations)
                .moveTo(shards, false)
                .advance()
                .advance()
                .advance();
    }

    @Test
    void shouldMoveEvenlyAndNeverMakeASourceATarget() {
        long seed = 54;
        Random random = new Random(seed);
        ShardRule rule = ShardRule.onFirstShard("queue://orders");
        for (int move = 0; move < 500; move++) {
            int shards = 1 + random.nextInt((1 << 1 + random.nextInt(ShardMap.MAX_SHARDS)) - 1);
            ShardRule closed = rule.moveTo(shards, false).advance();
            assertTrue(ShardSets.list(closed.sources()).stream().noneMatch(closed::holdsDeliveryOn), "seed=" + seed);
            rule = closed.advance().advance();
            Map<Integer, Long> counts = IntStream.range(0, ShardRule.SLOTS)
                    .map(rule::route)
                    .boxed()
                    .collect(Collectors.groupingBy(shard -> shard, Collectors.counting()));
            assertEquals(shards, ShardSets.of(counts.keySet()), "seed=" + seed);
            assertTrue(Collections.max(counts.values()) - Collections.min(counts.values()) <= 1, "seed=" + seed);
        }
    }

    /** Clients of different releases must agree on these. */
    @Test
    void shouldKeepTheSlotsOfGroupsAndProducers() {
        assertEquals(
                List.of(68, 123, 245),
                List.of(
                        ShardRule.slotOfGroup(GroupHash.of("order-17")),
                        ShardRule.slotOfGroup(GroupHash.of("Müller")),
                        ShardRule.slotOfProducer(42)));
    }

    @Test
    void shouldParseItsOwnText() {
        ShardMap map = mapOf(3).with(rule("topic://größe mit Leerzeichen.#", 0b110))
                .with(ShardRule.onFirstShard("queue://#").moveTo(0b11, true));

        ShardMap parsed = ShardMap.parse(map.toString());

        assertEquals(map, parsed);
        assertEquals(MovePhase.FENCED, parsed.moving().phase());
        assertEquals(0b110, parsed.shardsOf("größe mit Leerzeichen.a.*", false));
        assertEquals(0b111, parsed.shardsOf("#", false));
        assertEquals(0b1, parsed.shardsOf(Protocol.TEMPORARY_PREFIX + "1", true));
    }

    @Test
    void shouldRejectWhatIsInvalid() {
        ShardMap full = mapOf(ShardMap.MAX_SHARDS);
        ShardMap two = mapOf(2).with(rule("queue://a.*", 0b10));
        List<Executable> invalid = List.of(
                () -> full.withShard("epona://more"),
                () -> two.withShard("epona://host1:7667"),
                () -> two.withShard("vm://here"),
                () -> two.withShard("epona://host2?clientId=x"),
                () -> two.with(rule("queue://*.b", 0b10)),
                () -> two.with(rule("queue://b", 0b100)),
                () -> two.withoutShard(1),
                () -> ShardRule.onFirstShard("orders"),
                () -> ShardRule.onFirstShard("queue://a\nb"),
                () -> ShardMap.parse(""),
                () -> ShardMap.parse("\n"),
                () -> ShardMap.parse("1 1"),
                () -> ShardMap.parse(two + "\nrule x"),
                () -> ShardMap.parse(two + "\nshard -1 epona://x"));

        invalid.forEach(each -> assertThrows(IllegalArgumentException.class, each));
    }
}
