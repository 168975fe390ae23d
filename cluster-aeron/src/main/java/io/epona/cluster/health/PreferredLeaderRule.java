package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.peer.ClusterNodeHealth;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a leader steps down for a preferred one, which then stands first in the election. Every node counts the
 * terms that other nodes than the preferred ones lead, so that the backoff holds whichever of them is the next leader.
 * For one thread.
 */
final class PreferredLeaderRule {
    private static final Logger LOGGER = LoggerFactory.getLogger(PreferredLeaderRule.class);
    private static final String SETTING = "cluster.preferredLeaders";
    private static final int MAX_DOUBLINGS = 5;

    /** A term that lasts this many delays ends the backoff. */
    private static final int CALM_DELAYS = 60;

    private final SlowDiskRule slowDisks;
    private final Set<Integer> preferred;
    private final long delayNs;
    private final int hash;
    private List<Role> roles = List.of();
    private long term = -1;
    private long termSinceNs;
    private long stableSinceNs;
    private int unpreferredTerms;
    private boolean hadMember = true;

    PreferredLeaderRule(Set<Integer> preferred, int delayMs, SlowDiskRule slowDisks) {
        this.slowDisks = slowDisks;
        this.preferred = new TreeSet<>(preferred);
        delayNs = TimeUnit.MILLISECONDS.toNanos(delayMs);
        hash = preferred.stream().mapToInt(node -> 1 << node).sum();
    }

    /** Adds the preference to the hashes of the settings that nodes compare. */
    Map<String, Integer> advertise(Map<String, Integer> settings) {
        Map<String, Integer> all = new LinkedHashMap<>(settings);
        if (!preferred.isEmpty()) {
            all.put(SETTING, hash);
        }
        return all;
    }

    /**
     * Called in each round of the node's health checks.
     *
     * @param peers of the members that respond
     * @param isChanging whether a change of the members is under way
     * @return whether the node must step down now
     */
    boolean run(ClusterView view, List<ClusterNodeHealth> peers, boolean isChanging, long nowNs) {
        if (preferred.isEmpty()) {
            return false;
        }
        warnWithoutMember(view);
        view.leader().ifPresent(leader -> observe(leader, nowNs));
        List<Role> formerRoles = roles;
        roles = view.members().stream().map(ClusterView.Member::role).toList();
        if (isChanging || !roles.equals(formerRoles) || !isShared(peers) || !canHandOver(view)) {
            stableSinceNs = nowNs;
            return false;
        }
        long waitNs = delayNs << Math.min(MAX_DOUBLINGS, Math.max(0, unpreferredTerms - 1));
        if (nowNs - stableSinceNs < waitNs || !Handovers.areOthersCaughtUp(view)) {
            return false;
        }
        LOGGER.info("leader steps down for a preferred leader: preferred={} term={}", preferred, term);
        stableSinceNs = nowNs;
        return true;
    }

    private void warnWithoutMember(ClusterView view) {
        boolean hasMember = view.members().stream().anyMatch(member -> preferred.contains(member.node()));
        if (hadMember && !hasMember) {
            LOGGER.warn("no preferred leader is a member: {}={}", SETTING, preferred);
        }
        hadMember = hasMember;
    }

    private void observe(ClusterView.Member leader, long nowNs) {
        if (leader.term() > term) {
            term = leader.term();
            termSinceNs = nowNs;
            stableSinceNs = nowNs;
            unpreferredTerms += preferred.contains(leader.node()) ? 0 : 1;
        } else if (nowNs - termSinceNs >= CALM_DELAYS * delayNs) {
            unpreferredTerms = 0;
        }
    }

    /** While the setting is being changed, two nodes could hand over to each other. */
    private boolean isShared(List<ClusterNodeHealth> peers) {
        return peers.stream().allMatch(peer -> peer.settings().getOrDefault(SETTING, 0) == hash);
    }

    private boolean canHandOver(ClusterView view) {
        return !preferred.contains(view.node())
                && Handovers.isPossible(view)
                && view.members().stream()
                        .anyMatch(member -> preferred.contains(member.node())
                                && Handovers.isSuccessor(member, view)
                                && !slowDisks.isSlow(view, member));
    }
}
