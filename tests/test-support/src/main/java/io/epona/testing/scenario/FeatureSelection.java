package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelTestFeature;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The features and names that one seed selects (swarm testing). */
final class FeatureSelection {
    private static final int MAX_NAME_LENGTH = 1024;

    /**
     * In percent, of features that are expensive or get in the way of others. Every other one has the seed's own
     * chance.
     */
    private static final Map<ModelTestFeature, Integer> CHANCES = Map.of(
            ModelTestFeature.VIRTUAL_TIME, 100,
            ModelTestFeature.FAN_OUT, 12,
            ModelTestFeature.MAXIMUM_BODIES, 2,
            ModelTestFeature.LARGE_BODIES, 25,
            ModelTestFeature.LONG_NAMES, 15,
            ModelTestFeature.BYTE_LIMITS, 15,
            ModelTestFeature.NO_AUTO_CREATE, 10,
            ModelTestFeature.USERS, 5,
            ModelTestFeature.PATTERN_SETTINGS, 25,
            ModelTestFeature.REPLICATION, 20);

    private final BrokerSetup setup;
    private final List<ModelDestinationName> queues;
    private final List<ModelDestinationName> topics;

    FeatureSelection(long seed, Set<ModelTestFeature> supported, SplittableRandom random) {
        Set<ModelTestFeature> features = drawFeatures(seed, random, supported);
        setup = new BrokerSetup(seed, features, RandomDestinationProperties.patternSettings(features, random));
        boolean isLong = setup.has(ModelTestFeature.LONG_NAMES);
        queues = Stream.of("orders", "wages", "work")
                .limit(random.nextInt(1, 4))
                .map(name -> ModelDestinationName.queue(isLong ? longest(name) : name))
                .toList();
        topics = Stream.of("prices.eu", "prices.us", "news")
                .limit(setup.has(ModelTestFeature.TOPICS) ? random.nextInt(1, 4) : 0)
                .map(name -> ModelDestinationName.topic(isLong ? longest(name) : name))
                .toList();
    }

    private static Set<ModelTestFeature> drawFeatures(
            long seed, SplittableRandom random, Set<ModelTestFeature> supported) {
        int usualChance = random.nextInt(25, 90);
        Set<ModelTestFeature> features = EnumSet.noneOf(ModelTestFeature.class);
        for (ModelTestFeature feature : ModelTestFeature.values()) {
            // Without a draw, so that the seeds in regression tests keep their scenarios.
            boolean isDrawn = switch (feature) {
                case DUPLICATE_IDS -> seed % 4 == 3;
                case ROUTES -> seed % 5 == 3;
                case GATEWAYS -> seed % 7 == 5;
                case IDLE_DESTINATIONS -> seed % 9 == 4 && supported.contains(ModelTestFeature.VIRTUAL_TIME);
                default -> random.nextInt(100) < CHANCES.getOrDefault(feature, usualChance);
            };
            if (isDrawn && supported.contains(feature)) {
                features.add(feature);
            }
        }
        if (features.contains(ModelTestFeature.BYTE_LIMITS)) {
            // The model knows the size of a message only roughly.
            features.removeAll(Set.of(
                    ModelTestFeature.LONG_NAMES,
                    ModelTestFeature.MAXIMUM_BODIES,
                    ModelTestFeature.CHECKED_TRANSACTIONS));
        }
        if (features.contains(ModelTestFeature.PATTERN_SETTINGS)) {
            // The broker asks again, at a time of its own, if a limit has emptied the queue of its questions.
            features.remove(ModelTestFeature.CHECKED_TRANSACTIONS);
        }
        if (features.contains(ModelTestFeature.MAXIMUM_BODIES)) {
            // The simulated disk is in the heap.
            features.removeAll(Set.of(
                    ModelTestFeature.FAN_OUT,
                    ModelTestFeature.ROUTES,
                    ModelTestFeature.HISTORY,
                    ModelTestFeature.REPLICATION,
                    ModelTestFeature.FULL_DISK));
        }
        return features;
    }

    /** Fills a name up to the limit, with characters of three bytes as far as they fit. */
    private static String longest(String name) {
        int room = MAX_NAME_LENGTH - name.length();
        return name + "x".repeat(room % 3) + "€".repeat(room / 3);
    }

    BrokerSetup setup() {
        return setup;
    }

    List<ModelDestinationName> queues() {
        return queues;
    }

    List<ModelDestinationName> topics() {
        return topics;
    }
}
