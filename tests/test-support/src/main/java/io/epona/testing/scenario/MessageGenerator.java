package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.List;
import java.util.SplittableRandom;

/** Draws messages, within what the test's heap can hold. */
final class MessageGenerator {
    /** The room that a maximum body leaves for the longest names and the other fields. */
    private static final int HEADERS_LENGTH = 1_400;

    private static final long BYTES_PER_TRIAL = 24 * 1024 * 1024;
    private static final long COPIES_PER_TRIAL = 30_000;

    private final BrokerSetup setup;
    private int count;
    private long bytes;
    private long copies;

    MessageGenerator(BrokerSetup setup) {
        this.setup = setup;
    }

    /** Whether the trial can afford another message with so many copies. */
    boolean hasRoomFor(int fanOut) {
        return fanOut < 10 || copies + fanOut < COPIES_PER_TRIAL;
    }

    ModelMessage next(SplittableRandom random, ModelDestinationName destination, int fanOut, long nowMs) {
        long delayMs = has(ModelTestFeature.DELAYS, random, 4) ? random.nextInt(6) * 1_000 + 750 : 0;
        long timeToLiveMs = has(ModelTestFeature.EXPIRY, random, 4)
                ? delayMs / 1_000 * 1_000 + random.nextInt(1, 6) * 1_000 + 600
                : 0;
        copies += fanOut;
        boolean isPersistent = !has(ModelTestFeature.NON_PERSISTENT, random, 3);
        // Nobody knows whether a crash has lost the id of a message that was never confirmed.
        boolean mayHaveId =
                isPersistent || setup.has(ModelTestFeature.VIRTUAL_TIME) && !setup.has(ModelTestFeature.CRASHES);
        return new ModelMessage(
                ModelMessage.SENT_PREFIX + ++count,
                destination,
                isPersistent,
                has(ModelTestFeature.PRIORITIES, random, 2) ? random.nextInt(4) * 3 : ModelMessage.DEFAULT_PRIORITY,
                delayMs == 0 ? 0 : nowMs + delayMs,
                timeToLiveMs == 0 ? 0 : nowMs + timeToLiveMs,
                labels(random, mayHaveId),
                body(random, fanOut));
    }

    /** A plain, persistent message. */
    ModelMessage filler(ModelDestinationName destination, int length) {
        return new ModelMessage(
                "f" + ++count,
                destination,
                true,
                ModelMessage.DEFAULT_PRIORITY,
                0,
                0,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(count, length));
    }

    private boolean has(ModelTestFeature feature, SplittableRandom random, int oneIn) {
        return random.nextInt(oneIn) == 0 && setup.has(feature);
    }

    ModelMessageProperties labels(SplittableRandom random, boolean mayHaveId) {
        return new ModelMessageProperties(
                setup.has(ModelTestFeature.GROUPS) && random.nextInt(4) > 0 ? "g" + random.nextInt(3) : null,
                setup.has(ModelTestFeature.LAST_VALUES) && random.nextInt(4) > 0 ? "k" + random.nextInt(3) : null,
                setup.has(ModelTestFeature.SELECTORS)
                        ? List.of("", "red", "green", "blue").get(random.nextInt(4))
                        : "",
                mayHaveId && setup.has(ModelTestFeature.DUPLICATE_IDS) && random.nextBoolean()
                        ? "d" + random.nextInt(random.nextBoolean() ? 8 : 1_000)
                        : null);
    }

    SeededTestMessageBody body(SplittableRandom random, int fanOut) {
        int length = random.nextInt(4) == 0 ? 0 : random.nextInt(1 << random.nextInt(12));
        if (setup.has(ModelTestFeature.BYTE_LIMITS)) {
            length = random.nextInt(1, 3) * RandomDestinationProperties.BYTE_UNIT;
        } else if (has(ModelTestFeature.MAXIMUM_BODIES, random, 20) && fanOut <= 2) {
            length = afford(setup.messageLimit() - HEADERS_LENGTH, 1);
        } else if (has(ModelTestFeature.LARGE_BODIES, random, 8)) {
            length = afford(random.nextInt(20_000, 200_000), fanOut);
        }
        return new SeededTestMessageBody(random.nextInt(), length);
    }

    private int afford(int length, int fanOut) {
        long cost = (long) length * Math.max(1, fanOut);
        if (bytes + cost > BYTES_PER_TRIAL) {
            return 0;
        }
        bytes += cost;
        return length;
    }
}
