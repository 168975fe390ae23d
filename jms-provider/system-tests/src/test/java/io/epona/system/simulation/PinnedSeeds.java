package io.epona.system.simulation;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/** The seeds that have found a bug, and the way of drawing features that keeps their scenarios when a feature is added. */
final class PinnedSeeds {
    static final long KILL_ON_A_FULL_DISK = 934_608_363_675L;
    static final long PAUSED_EVENT_LOOP = 961_932_807_364L;

    /** The last feature that existed when the seeds were found. */
    private static final Feature LAST_KNOWN = Feature.LARGE_SENDERS;

    private PinnedSeeds() {}

    /** Draws about half of the features. Later ones take no numbers from the run's generator, and a pinned seed has none of them. */
    static Set<Feature> drawFeatures(long seed, Random random) {
        boolean isPinned = seed == KILL_ON_A_FULL_DISK || seed == PAUSED_EVENT_LOOP;
        SplittableRandom later = new SplittableRandom(seed).split();
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            if (feature.compareTo(LAST_KNOWN) <= 0 ? random.nextInt(2) == 0 : !isPinned && later.nextBoolean()) {
                features.add(feature);
            }
        }
        return features;
    }
}
