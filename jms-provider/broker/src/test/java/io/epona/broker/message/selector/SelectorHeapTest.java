package io.epona.broker.message.selector;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Extended;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the estimate with the heap that the densest form of each expression retains. */
@Extended
class SelectorHeapTest {
    /** Far more than the megabyte or so by which the remains of other tests in the JVM change meanwhile. */
    private static final long SAMPLE_BYTES = 48 * 1024 * 1024;

    private static final int FIRST_IDEOGRAPH = 0x4E00;

    /** The serial collector leaves some garbage in place, except in every fourth full collection. */
    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    /** Each {@code @} becomes a new name of one character. */
    private static String textOf(String head, String part, String tail) {
        StringBuilder text = new StringBuilder(head);
        for (int i = 0; text.length() < 16_000; i++) {
            text.append(part.replace('@', (char) (FIRST_IDEOGRAPH + i)));
        }
        return text.append(tail).toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            k=1             | +1                  | +1
            k=1             | +1*1                | +1
            k=1             | +@*k                | +1
            k=1             | +-k                 | +1
            k=1             | +JMSPriority        | +1
            k IN (''        | ,''                 | )
            k IN (''        | ,'@23456'           | )
            k LIKE '        | @                   | '
            (k)             | OR(@='')            | OR k
            (k)             | OR(k LIKE'')        | OR k
            (k)             | OR(1=1)             | OR k
            (k)             | OR(NOT k IS NULL)   | OR k
            (k)             | OR(1 BETWEEN 1 AND 1) | OR k
            """)
    void shouldCoverTheRetainedHeap(String head, String part, String tail) throws Exception {
        long estimate = MessageSelector.heapBytesOf(MessageSelector.parse(textOf(head, part, tail)));
        List<MessageSelector> kept = new ArrayList<>();
        while (kept.size() * estimate < SAMPLE_BYTES) {
            kept.add(MessageSelector.parse(textOf(head, part, tail)));
        }

        long withSelectors = liveBytes();
        int count = kept.size();
        kept.clear();

        long retained = (withSelectors - liveBytes()) / count;
        assertTrue(
                retained < estimate * 1.1 && retained > estimate / 2, "retained=" + retained + " estimate=" + estimate);
    }
}
