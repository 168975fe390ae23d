package io.epona.perf.load;

import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSettings.BodyContent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The content of all bodies of a measurement. Each message takes a slice that follows from its producer and sequence
 * number, so filling a body is one copy and verifying it one comparison. Successive slices do not overlap, and the pool
 * is larger than the window of LZ4 and of zstd's default level, so a batch compresses no better than its content.
 * Immutable.
 */
final class BodyPool {
    private static final int OFFSETS = 1 << 22;
    private static final long PRODUCER_DISTANCE = 1_299_709;
    private static final long SEED = 1;
    private static final List<String> STATES = List.of("created", "paid", "packed", "shipped", "returned");
    private static final List<String> CITIES = List.of("Lisbon", "Osaka", "Nairobi", "Toronto", "Lima", "Oslo", "Pune");

    private final byte[] pool;
    private final long stride;

    BodyPool(MessageSettings messageSettings) {
        int largest = messageSettings.sizes().largest();
        pool = new byte[OFFSETS + largest];
        // An odd stride visits every offset before it repeats one.
        stride = largest | 1;
        SplittableRandom random = new SplittableRandom(SEED);
        if (messageSettings.body() == BodyContent.RANDOM) {
            random.nextBytes(pool);
        } else {
            fillWithText(random);
        }
    }

    private void fillWithText(SplittableRandom random) {
        int at = 0;
        while (at < pool.length) {
            String text = "{\"orderId\":" + random.nextInt(100_000_000) + ",\"status\":\""
                    + STATES.get(random.nextInt(STATES.size())) + "\",\"city\":\""
                    + CITIES.get(random.nextInt(CITIES.size())) + "\",\"quantity\":" + random.nextInt(1, 20)
                    + ",\"priceCents\":" + random.nextInt(100_000) + ",\"currency\":\"EUR\"}\n";
            byte[] line = text.getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(line, 0, pool, at, Math.min(line.length, pool.length - at));
            at += line.length;
        }
    }

    /** Fills a body after its header. */
    void fill(byte[] body, int length, int producer, long sequence) {
        int from = MessageHeader.LENGTH;
        System.arraycopy(pool, offset(producer, sequence), body, from, length - from);
    }

    /** Whether every byte after the header is what {@link #fill} wrote. */
    boolean matches(byte[] body, int length, int producer, long sequence) {
        int from = MessageHeader.LENGTH;
        int offset = offset(producer, sequence);
        return Arrays.equals(body, from, length, pool, offset, offset + length - from);
    }

    private int offset(int producer, long sequence) {
        return (int) (sequence * stride + producer * PRODUCER_DISTANCE) & OFFSETS - 1;
    }
}
