package io.epona.broker.message.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageNumberRangesTest {
    private final MessageNumberRanges ranges = new MessageNumberRanges();

    @Test
    void shouldBeExactUpToTheLimit() {
        assertEquals(addTens(MessageNumberRanges.MAX_RANGES), drain());
    }

    @Test
    void shouldWidenTheNearestRangeBeyondTheLimit() {
        TreeSet<Long> expected = new TreeSet<>(addTens(MessageNumberRanges.MAX_RANGES));

        ranges.add(12);
        ranges.add(28);

        expected.addAll(List.of(11L, 12L, 28L, 29L));
        assertEquals(List.copyOf(expected), drain());
    }

    @Test
    void shouldReturnEveryAddedNumberOnceAndInOrder() {
        long seed = Seeds.any();
        TreeSet<Long> added = new TreeSet<>();
        new Random(seed).longs(5_000, 1, 50_000).forEach(number -> {
            added.add(number);
            ranges.add(number);
        });

        List<Long> drained = drain();

        TreeSet<Long> distinct = new TreeSet<>(drained);
        assertEquals(List.copyOf(distinct), drained, "seed=" + seed);
        assertTrue(distinct.containsAll(added), "seed=" + seed);
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 5_000})
    void shouldMergeAnotherSetAndDropTheNumbersAboveALimit(int count) {
        long seed = Seeds.any();
        Random random = new Random(seed);
        MessageNumberRanges other = new MessageNumberRanges();
        TreeSet<Long> added = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            MessageNumberRanges target = random.nextBoolean() ? ranges : other;
            long start = random.nextLong(1, 10L * count);
            LongStream.range(start, start + random.nextInt(12)).forEach(number -> {
                added.add(number);
                target.add(number);
            });
        }
        long limit = 8L * count;

        ranges.addAll(other);
        ranges.removeAfter(limit);

        List<Long> drained = drain();
        TreeSet<Long> distinct = new TreeSet<>(drained);
        assertEquals(List.copyOf(distinct), drained, "seed=" + seed);
        assertTrue(distinct.containsAll(added.headSet(limit, true)) && distinct.last() <= limit, "seed=" + seed);
        assertTrue(count > MessageNumberRanges.MAX_RANGES || added.containsAll(distinct), "seed=" + seed);
    }

    private List<Long> addTens(int count) {
        List<Long> numbers =
                LongStream.rangeClosed(1, count).map(i -> 10 * i).boxed().toList();
        numbers.forEach(ranges::add);
        return numbers;
    }

    private List<Long> drain() {
        List<Long> numbers = new ArrayList<>();
        while (!ranges.isEmpty()) {
            numbers.add(ranges.first());
            ranges.removeThrough(ranges.first());
        }
        return numbers;
    }
}
