package io.epona.broker.transaction.xa;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class XaReplayWindowsTest {
    private static final int SIZE = XaReplayWindows.SIZE;
    private static final int SPAN = 8 * SIZE;

    @Test
    void shouldContinueWhenThePartNumbersWrap() {
        long last = (1L << Integer.SIZE) - 2;
        long window = XaReplayWindows.with(0, last);
        assertFalse(XaReplayWindows.contains(window, 1));

        window = XaReplayWindows.with(window, 2);

        assertTrue(XaReplayWindows.contains(window, last - SIZE));
        assertFalse(XaReplayWindows.contains(window, last - 1));
        assertTrue(XaReplayWindows.contains(XaReplayWindows.with(window, last - 1), last - 1));
        assertTrue(XaReplayWindows.contains(window, last));
        assertFalse(XaReplayWindows.contains(window, 1));
        assertTrue(XaReplayWindows.contains(window, 2));
        assertFalse(XaReplayWindows.contains(window, 3));
    }

    /** The first part is also the seed. The last value reaches the highest part number of the protocol. */
    @ParameterizedTest
    @ValueSource(longs = {1, Integer.MAX_VALUE - SIZE, (1L << Integer.SIZE) - SPAN})
    void shouldBeExactWithinTheWindowAndCountOlderPartsAsSpent(long first) {
        Random random = new Random(first);
        for (int round = 0; round < 200; round++) {
            TreeSet<Long> spent = new TreeSet<>();
            long window = 0;
            assertFalse(XaReplayWindows.contains(window, first));
            for (int step = 0; step < 20; step++) {
                long near = spent.isEmpty() ? first : spent.last();
                long part = Math.max(first, Math.min(first + SPAN - 1, near + random.nextInt(-SIZE - 2, SIZE + 3)));
                long next = XaReplayWindows.with(window, part);
                spent.add(part);

                assertTrue(next >= window, "recovery keeps the highest value");
                window = next;
                for (long each = first; each < first + SPAN; each++) {
                    boolean isSpent = spent.contains(each) || each < spent.last() - SIZE;
                    assertEquals(isSpent, XaReplayWindows.contains(window, each), () -> "seed=" + first + " " + spent);
                }
            }
        }
    }
}
