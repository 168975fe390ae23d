package io.epona.system.model;

import io.epona.testing.driver.ModelConsumerSpec;
import java.time.Instant;

/** The model's time, which does not pass with a real broker, and what it means there. */
final class ModelClock {
    private final Instant start = Instant.now();
    private long nowMs = 1_000_000;

    long nowMs() {
        return nowMs;
    }

    void set(long newNowMs) {
        nowMs = newNowMs;
    }

    /** The only time in the past that a trial knows. */
    Instant start() {
        return start;
    }

    /** A time in the model's future, which stays in the future. */
    Instant future(long timeMs) {
        return start.plusMillis((timeMs - nowMs) * JmsMessages.TIME_FACTOR);
    }

    /** Where a subscription starts, as the manual writes it. */
    String point(long fromMs) {
        if (fromMs == ModelConsumerSpec.NOW) {
            return "end";
        }
        return fromMs == ModelConsumerSpec.START ? "start" : start.toString();
    }
}
