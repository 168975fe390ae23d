package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.peer.ClusterNodeHealth;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 0 of five leads, and node 1 is preferred. */
class PreferredLeaderRuleTest {
    private static final int NEVER = -1;

    private final Role[] roles = {Role.LEADER, Role.FOLLOWER, Role.FOLLOWER, Role.FOLLOWER, Role.FOLLOWER};
    private PreferredLeaderRule rule = new PreferredLeaderRule(Set.of(1), 10_000, new SlowDiskRule());
    private Map<String, Integer> peerSettings = rule.advertise(Map.of());
    private String reloadError = "";
    private Map<Integer, ClusterView.Disk> disks = Map.of();
    private long clockOffsetMs;
    private boolean isChanging;
    private long lagMs;
    private long term;
    private long nowS;

    @Test
    void shouldBackOffWithEachTermUntilOneLasts() {
        for (int expectedS : new int[] {10, 20, 40, 80, 160, 320, 320}) {
            term++;
            assertEquals(expectedS, secondsUntilHandover(400));
        }
        roles[1] = Role.UNREACHABLE;
        assertEquals(NEVER, secondsUntilHandover(600));
        roles[1] = Role.FOLLOWER;
        assertEquals(10, secondsUntilHandover(400));
    }

    @Test
    void shouldWaitAgainWhenAnyNodeStops() {
        assertEquals(NEVER, secondsUntilHandover(9));
        roles[4] = Role.UNREACHABLE;
        assertEquals(10, secondsUntilHandover(100));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lagging",
                "behind",
                "disk",
                "slow",
                "clock",
                "files",
                "quorum",
                "resync",
                "change",
                "setting",
                "preferred"
            })
    void shouldKeepTheLeadership(String reason) {
        switch (reason) {
            case "lagging" -> roles[1] = Role.LAGGING;
            case "behind" -> lagMs = 1_001;
            case "disk" -> roles[1] = Role.DISK_FULL;
            case "slow" -> disks = Map.of(0, new ClusterView.Disk(0, 1_000), 1, new ClusterView.Disk(0, 20_000));
            case "clock" -> clockOffsetMs = 3_600_000;
            case "files" -> reloadError = "users file is invalid";
            case "quorum" -> Arrays.fill(roles, 3, 5, Role.UNREACHABLE);
            case "resync" -> roles[4] = Role.RESYNCING;
            case "change" -> isChanging = true;
            case "setting" ->
                peerSettings = new PreferredLeaderRule(Set.of(0), 10_000, new SlowDiskRule()).advertise(Map.of());
            default -> {
                rule = new PreferredLeaderRule(Set.of(0, 1), 10_000, new SlowDiskRule());
                peerSettings = rule.advertise(Map.of());
            }
        }
        assertEquals(NEVER, secondsUntilHandover(100));
    }

    private int secondsUntilHandover(int limitS) {
        List<ClusterView.Member> members = IntStream.range(0, roles.length)
                .mapToObj(node -> new ClusterView.Member(
                        node, "", roles[node], term, 0, 0, 0, 0, false, "", lagMs, Map.of(), reloadError))
                .toList();
        ClusterView view = new ClusterView(
                0, 1, members, new ClusterView.Counters(0, 0, 0, 0, 0), Map.of(1, clockOffsetMs), Map.of(), disks);
        List<ClusterNodeHealth> peers = List.of(new ClusterNodeHealth(false, 0, 0, peerSettings, "", "", ""));
        for (int second = 0; second < limitS; second++) {
            if (rule.run(view, peers, isChanging, TimeUnit.SECONDS.toNanos(nowS++))) {
                return second;
            }
        }
        return NEVER;
    }
}
