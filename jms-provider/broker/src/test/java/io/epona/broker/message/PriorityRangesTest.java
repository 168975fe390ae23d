package io.epona.broker.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.PriorityRanges.Range;
import io.epona.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PriorityRangesTest {
    private final Random random = new Random(Seeds.any());

    private List<Range> draw() {
        return random.longs(random.nextInt(40), 0, 90)
                .mapToObj(first -> new Range(random.nextInt(3), first, first + random.nextInt(10)))
                .toList();
    }

    private static boolean has(List<Range> ranges, int priority, long number) {
        return ranges.stream()
                .anyMatch(range -> range.priority() == priority && range.first() <= number && number <= range.last());
    }

    @Test
    void shouldAgreeWithAListOfRanges() {
        for (int trial = 0; trial < 100; trial++) {
            List<Range> left = draw();
            List<Range> right = draw();
            PriorityRanges union = PriorityRanges.of(left).union(PriorityRanges.of(right));
            PriorityRanges common = PriorityRanges.of(left).intersection(PriorityRanges.of(right));
            PriorityRanges coarse = union.coarsen(10);

            assertTrue(coarse.ranges().size() <= 10);
            assertEquals(union, coarse.intersection(union));
            for (int i = 0; i < 300; i++) {
                int priority = i % 3;
                long number = i / 3;
                assertEquals(
                        has(left, priority, number) || has(right, priority, number), union.contains(priority, number));
                assertEquals(
                        has(left, priority, number) && has(right, priority, number), common.contains(priority, number));
            }
        }
    }
}
