package io.epona.journal.timing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DurationHistogramTest {
    private final DurationHistogram times = new DurationHistogram();

    @Test
    void shouldCountADurationInTheFirstBucketThatFits() {
        times.add(times.boundNs(0) - 1);
        times.add(times.boundNs(0));
        times.add(times.boundNs(0) + 1);

        assertEquals(2, times.count(0));
        assertEquals(1, times.count(1));
        assertEquals(3 * times.boundNs(0), times.sumNs());
    }

    @Test
    void shouldCountOverlongDurationsInTheLastBucket() {
        int last = times.size() - 1;

        times.add(times.boundNs(last - 1) + 1);

        assertEquals(Long.MAX_VALUE, times.boundNs(last));
        assertEquals(1, times.count(last));
    }
}
