package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.DestinationAddress;
import io.epona.testing.driver.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The features and names that one seed selects (swarm testing). */
final class SwarmConfiguration {
    private static final int MAX_NAME_LENGTH = 1024;

    /** In percent, of features that are expensive or get in the way of others. Every other one has the seed's own chance. */
    private static final Map<Feature, Integer> CHANCES = Map.of(
            Feature.VIRTUAL_TIME, 100,
            Feature.FAN_OUT, 12,
            Feature.MAXIMUM_BODIES, 2,
            Feature.LARGE_BODIES, 25,
            Feature.LONG_NAMES, 15,
            Feature.BYTE_LIMITS, 15,
            Feature.NO_AUTO_CREATE, 10,
            Feature.USERS, 5,
            Feature.PATTERN_SETTINGS, 25,
            Feature.REPLICATION, 20);

    private final BrokerSetup setup;
    private final List<DestinationAddress> queues;
    private final List<DestinationAddress> topics;

    SwarmConfiguration(long seed, Set<Feature> supported, SplittableRandom random) {
        Set<Feature> features = drawFeatures(random, supported);
        setup = new BrokerSetup(seed, features, PropertyDraw.patternSettings(features, random));
        boolean isLong = setup.has(Feature.LONG_NAMES);
        queues = Stream.of("orders", "wages", "work")
                .limit(random.nextInt(1, 4))
                .map(name -> DestinationAddress.queue(isLong ? longest(name) : name))
                .toList();
        topics = Stream.of("prices.eu", "prices.us", "news")
                .limit(setup.has(Feature.TOPICS) ? random.nextInt(1, 4) : 0)
                .map(name -> DestinationAddress.topic(isLong ? longest(name) : name))
                .toList();
    }

    private static Set<Feature> drawFeatures(SplittableRandom random, Set<Feature> supported) {
        int usualChance = random.nextInt(25, 90);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Feature.values()) {
            if (random.nextInt(100) < CHANCES.getOrDefault(feature, usualChance) && supported.contains(feature)) {
                features.add(feature);
            }
        }
        if (features.contains(Feature.BYTE_LIMITS)) {
            // The model knows the size of a message only roughly.
            features.removeAll(Set.of(Feature.LONG_NAMES, Feature.MAXIMUM_BODIES, Feature.CHECKED_TRANSACTIONS));
        }
        if (features.contains(Feature.PATTERN_SETTINGS)) {
            // The broker asks again, at a time of its own, if a limit has emptied the queue of its questions.
            features.remove(Feature.CHECKED_TRANSACTIONS);
        }
        if (features.contains(Feature.MAXIMUM_BODIES)) {
            // The simulated disk is in the heap.
            features.removeAll(Set.of(Feature.FAN_OUT, Feature.HISTORY, Feature.REPLICATION, Feature.FULL_DISK));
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

    List<DestinationAddress> queues() {
        return queues;
    }

    List<DestinationAddress> topics() {
        return topics;
    }
}
