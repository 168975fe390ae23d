package io.epona.testing;

import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The source of every random test's seed. Each seed is printed to the test's log, and the last one also to the console
 * if the test fails. {@code -Depona.seed=N} replays it. Thread-safe.
 */
public final class Seeds {
    private static final String GIVEN = "epona.seed";
    private static final String FRESH = "epona.freshSeeds";
    private static final String FEW = "epona.fewSeeds";
    private static final long DEFAULT_SEED = 1;
    /** Short enough to type, and far from an overflow when a test counts on from a seed. */
    private static final long FRESH_BOUND = 1L << 40;

    private static final AtomicReference<String> LAST_REPLAY_OPTION = new AtomicReference<>();

    private Seeds() {}

    /** For a test that any seed suits: the same seed in every build, or a new one with {@code -Depona.freshSeeds}. */
    public static long any() {
        return Boolean.getBoolean(FRESH) ? fresh() : fixed(DEFAULT_SEED);
    }

    /** For a test whose seed was chosen for what it reaches. */
    public static long fixed(long seed) {
        return announce(given().orElse(seed));
    }

    /** For a long execution, which should reach what no earlier execution has. */
    public static long fresh() {
        return fixed(draw());
    }

    /** For a simulation: these seeds, or only the one to replay. Each is printed when the stream yields it. */
    public static LongStream each(LongStream seeds) {
        return (isReplay() ? given().stream() : seeds).map(Seeds::announce);
    }

    /**
     * The seeds of a simulation, from 1 on, or only the one to replay. With {@code -Depona.freshSeeds}, half as many
     * new ones follow them.
     *
     * @param few how many {@code mvn verify} runs
     * @param count how many the other tiers run
     */
    public static LongStream series(long few, long count) {
        return series(few, count, seed -> false);
    }

    /** Like {@link #series(long, long)}, but continues beyond the count while the coverage needs the next seed. */
    public static LongStream series(long few, long count, LongPredicate isNeeded) {
        LongStream fixed = Boolean.getBoolean(FEW)
                ? LongStream.rangeClosed(1, few)
                : LongStream.iterate(1, seed -> seed <= count || isNeeded.test(seed), seed -> seed + 1);
        long first = draw();
        long freshCount = Boolean.getBoolean(FRESH) ? (count + 1) / 2 : 0;
        return each(LongStream.concat(fixed, LongStream.range(first, first + freshCount)));
    }

    /** With {@code -Depona.minutes}, fresh seeds for so long; otherwise those of a short execution. */
    public static LongStream soakOr(LongStream shortRun) {
        long minutes = Long.getLong("epona.minutes", 0);
        return minutes > 0 ? freshFor(minutes) : shortRun;
    }

    /**
     * Consecutive seeds from a fresh one, or from {@code -Depona.firstSeed}, until the time is up; or only the one to
     * replay.
     */
    public static LongStream freshFor(long minutes) {
        long first = Long.getLong("epona.firstSeed", draw());
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);
        return each(LongStream.iterate(first, seed -> System.nanoTime() - endNs < 0, seed -> seed + 1));
    }

    /** Whether a series has all of its seeds, as a check of their coverage needs. */
    static boolean areAllRun() {
        return !isReplay() && !Boolean.getBoolean(FEW);
    }

    /** Whether a seed is given. */
    public static boolean isReplay() {
        return given().isPresent();
    }

    /** The option that replays the last seed since {@link #forget()}, or null. */
    static String lastReplayOption() {
        return LAST_REPLAY_OPTION.get();
    }

    static void forget() {
        LAST_REPLAY_OPTION.set(null);
    }

    /** Unlike {@link Long#getLong}, fails on a mistyped seed, whose replay would otherwise pass with another one. */
    private static OptionalLong given() {
        String text = System.getProperty(GIVEN);
        return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
    }

    private static long draw() {
        return new Random().nextLong(FRESH_BOUND);
    }

    private static long announce(long seed) {
        String option = "-D" + GIVEN + "=" + seed;
        LAST_REPLAY_OPTION.set(option);
        System.out.println("seed=" + seed + ", replay with " + option);
        return seed;
    }
}
