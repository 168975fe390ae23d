package io.epona.testing;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Makes each of a simulation's {@link Seeds} a test of its own, with its own timeout and result, for a
 * {@code @TestFactory}.
 */
public final class SeedTests {
    /** A fault that every seed finds would otherwise be shrunk and reported hundreds of times. */
    static final int MAX_FAILURES = 5;

    private SeedTests() {}

    /** The stream takes each seed only when the test before it has ended, and ends early if several have failed. */
    public static Stream<DynamicTest> of(LongStream seeds, ThrowingConsumer<Long> run) {
        AtomicInteger failureCount = new AtomicInteger();
        return seeds.takeWhile(seed -> failureCount.get() < MAX_FAILURES)
                .mapToObj(seed -> dynamicTest("seed=" + seed, () -> {
                    // Counted in advance, since a trial that times out may never return.
                    failureCount.incrementAndGet();
                    run.accept(seed);
                    failureCount.decrementAndGet();
                }));
    }

    /** Appends a test of what the seeds must reach together, if all of them run. */
    public static Stream<DynamicTest> withCoverage(Stream<DynamicTest> seedTests, Executable coverage) {
        return Seeds.areAllRun() ? Stream.concat(seedTests, Stream.of(dynamicTest("coverage", coverage))) : seedTests;
    }
}
