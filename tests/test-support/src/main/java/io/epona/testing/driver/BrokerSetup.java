package io.epona.testing.driver;

import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The broker of one trial.
 *
 * @param seed for what the driver chooses by itself, such as the sizes of segments and buffers
 * @param patternSettings destination properties that the configuration gives to the pattern {@code #}
 */
public record BrokerSetup(long seed, Set<ModelTestFeature> features, Map<String, String> patternSettings) {
    public boolean has(ModelTestFeature feature) {
        return features.contains(feature);
    }

    /** Whether a client uses a gateway, so that it cannot resume: one with a client id and one without. */
    public boolean isGateway(int client) {
        return has(ModelTestFeature.GATEWAYS) && (client == 0 || client == ModelSessionId.CLIENTS - 1);
    }

    /** Adds the gateways' clients, which every restart loses, to other lost clients. */
    public Set<Integer> withGateways(Set<Integer> lostClients) {
        Set<Integer> all = new TreeSet<>(lostClients);
        IntStream.range(0, ModelSessionId.CLIENTS).filter(this::isGateway).forEach(all::add);
        return all;
    }

    /** The broker's message limit: above the default in trials with maximum bodies that are not compressed. */
    public int messageLimit() {
        return (has(ModelTestFeature.MAXIMUM_BODIES) && !isCompressing() ? 19 : 16) * 1024 * 1024;
    }

    /** How many duplicate ids all destinations remember together. Only a simulated broker can have so low a limit. */
    public int duplicateIdLimit() {
        return has(ModelTestFeature.VIRTUAL_TIME) && seed % 3 != 0 ? 4 + Math.floorMod(seed, 23) : Integer.MAX_VALUE;
    }

    /** How long the event loops of a real broker and its clients poll. This changes nothing in the model. */
    public int busyPollUs() {
        return seed % 2 == 0 ? 0 : 100;
    }

    /**
     * Whether a simulated broker has the users and permissions of a deployment, as most do. This changes nothing in the
     * model.
     */
    public boolean hasLogins() {
        return has(ModelTestFeature.USERS) || new SplittableRandom(~seed).nextInt(8) != 0;
    }

    /** Whether clients compress bodies. This changes nothing in the model, except the sizes that byte limits count. */
    public boolean isCompressing() {
        return seed % 3 == 0 && !has(ModelTestFeature.BYTE_LIMITS);
    }
}
