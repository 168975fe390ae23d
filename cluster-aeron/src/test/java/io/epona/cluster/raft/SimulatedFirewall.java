package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;

/**
 * Blocks some of a new machine's datagrams while TCP passes, and checks that such a machine takes no member's place.
 */
final class SimulatedFirewall {
    private static final int CONSENSUS = 1;
    private static final int LOG = 2;

    private final SimulatedCluster cluster;

    /** The blocked machine, or null. */
    private MemberEndpoints blocked;

    /** The datagrams that do not pass. */
    enum Rule {
        ALL_UDP,
        /** The machine can replay the log, but not join its live stream. */
        LOG_PORT,
        /** The machine can follow any leader but that member. */
        ONE_MEMBER,
        /** The machine can vote for that member, but not receive its log. */
        LOG_PORT_OF_ONE_MEMBER
    }

    SimulatedFirewall(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** @param member a machine without which the change cannot take a step */
    void close(int machine, Rule rule, int member) {
        blocked = cluster.address(machine);
        cluster.trace(machine, "is behind a firewall: " + rule + " member=" + member);
        for (SimulatedNode other : cluster.nodes()) {
            for (int channel = 0; channel < MemberEndpoints.PORTS; channel++) {
                boolean isBlocked = switch (rule) {
                    case ALL_UDP -> true;
                    case LOG_PORT -> channel == LOG;
                    case ONE_MEMBER -> channel == CONSENSUS && other.id == member;
                    case LOG_PORT_OF_ONE_MEMBER -> channel == LOG && other.id == member;
                };
                if (isBlocked) {
                    cluster.network().block(machine, other.id, channel);
                }
            }
        }
    }

    void open() {
        blocked = null;
        cluster.network().openFirewalls();
    }

    void check(Membership next) {
        assertFalse(
                blocked != null
                        && (next.stage() == Membership.Stage.HANDOVER
                                || next.members().addresses().contains(blocked)),
                "a machine that cannot replicate counts towards the quorum");
    }
}
