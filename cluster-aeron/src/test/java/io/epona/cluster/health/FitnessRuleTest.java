package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.replica.ClusterView.Fitness;
import io.epona.cluster.peer.ClusterNodeHealth;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FitnessRuleTest {
    private static ClusterNodeHealth health(Map<String, Integer> settings, String portError) {
        return new ClusterNodeHealth(false, 0, 0, FitnessRule.advertise(settings, Map.of(7667, portError)), "", "", "");
    }

    private static Fitness compare(Map<String, Integer> leader, Map<String, Integer> follower) {
        return FitnessRule.compare(health(leader, ""), health(follower, ""), false);
    }

    private static Map<String, Integer> file(String key, int textHash, int meaningHash) {
        return Map.of(key, textHash, Fitness.meaningPrefix(key) + meaningHash, 0);
    }

    @Test
    void shouldOnlyWarnOfFilesThatMayDifferJustInTheirSalts() {
        Fitness inexact = new Fitness("", "", false, "users");
        Map<String, Integer> withoutMeaning = Map.of("users", 2);

        assertEquals(inexact, compare(file("users", 1, 7), file("users", 2, 7)));
        assertEquals(inexact, compare(file("users", 1, 7), withoutMeaning));
        assertEquals(Fitness.FIT, compare(file("users", 2, 7), withoutMeaning));
        assertEquals(new Fitness("", "users", true), compare(file("users", 1, 7), file("users", 2, 8)));
    }

    @Test
    void shouldGuardOnlyDifferencesThatNeedNoRestart() {
        assertEquals(new Fitness("", "rights", true), compare(file("rights", 1, 1), file("rights", 2, 2)));
        assertEquals(new Fitness("", "users", false), compare(Map.of(), Map.of("users", 2)));
        assertEquals(new Fitness("", "users", false), compare(Map.of("users", 2), Map.of()));
        assertEquals(new Fitness("", "anonymous", false), compare(Map.of("anonymous", 1), Map.of("anonymous", 2)));
        assertEquals(Fitness.FIT, compare(Map.of("maxHeap", 1), Map.of("maxHeap", 2)));
        assertEquals(
                Fitness.FIT, FitnessRule.compare(health(Map.of("users", 1), ""), ClusterNodeHealth.UNKNOWN, false));
    }

    @Test
    void shouldAcceptAPortThatTheLeaderHoldsOnTheSameHost() {
        ClusterNodeHealth leader = health(Map.of(), "");
        ClusterNodeHealth follower = health(Map.of(), "in use");

        assertEquals(Fitness.FIT, FitnessRule.compare(leader, follower, true));
        assertEquals("in use", FitnessRule.compare(leader, follower, false).listenError());
        assertEquals(Set.of(), leader.differencesFrom(follower));
    }
}
