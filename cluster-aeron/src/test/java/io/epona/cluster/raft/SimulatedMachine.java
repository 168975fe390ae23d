package io.epona.cluster.raft;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.membership.MemberAdmission;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.StorageReport;
import io.epona.cluster.simulation.SimulatedDisk;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** A machine that an operator configures, erases and turns off, and whose supervisor restarts its process. */
final class SimulatedMachine {
    static final long CLUSTER_ID = 1;
    static final int EFFECTS_VERSION = EffectsSchemaVersions.SUPPORTED;

    /** Of a node that is down. */
    private static final StorageReport STORAGE = new StorageReport(0, 0, 0, Long.MAX_VALUE);

    final SimulatedNode node;
    final MemberEndpoints address;
    private final SimulatedCluster cluster;

    private boolean isOn;

    /** Null until the machine is first turned on. */
    private MemberList configured;

    SimulatedMachine(SimulatedCluster cluster, SimulatedNode node) {
        this.cluster = cluster;
        this.node = node;
        address = cluster.address(node.id);
    }

    /** Turns the machine on, if it is off. */
    void configure(MemberList list) {
        configured = list;
        isOn = true;
        node.takeRemoval();
        cluster.configure(node.id, list);
    }

    void erase() throws IOException {
        node.loseData(SimulatedDisk::erase);
    }

    void turnOff() throws IOException {
        node.kill();
        isOn = false;
    }

    boolean isOn() {
        return isOn;
    }

    Optional<MemberList> configured() {
        return Optional.ofNullable(configured);
    }

    boolean isEmpty() {
        return node.isDamaged();
    }

    MembershipReport report() throws IOException {
        if (node.isAlive()) {
            return node.runner().orElseThrow().node.membershipReport();
        }
        return new MembershipReport(
                configured.addresses().indexOf(address),
                node.settings().membership().current(),
                Role.STARTING,
                isEmpty() ? RaftState.EMPTY : RaftState.INTACT,
                EFFECTS_VERSION,
                configured,
                STORAGE);
    }

    boolean knows(MemberEndpoints other, Membership own) {
        return configured.addresses().contains(other) || own.addresses().anyMatch(other::equals);
    }

    /**
     * Starts the process if it is down, unless it has exited as no member. Returns the node's situation, for the
     * coverage.
     */
    MemberAdmission act(Map<MemberEndpoints, MembershipReport> others) throws Exception {
        if (node.takeRemoval()) {
            turnOff();
            return MemberAdmission.EXIT;
        } else if (node.isDown()) {
            node.start();
        }
        MembershipReport own = report();
        return MemberAdmission.of(
                own.membership(),
                own.node(),
                address,
                own.raftState(),
                own.storage().copyEnd(),
                others);
    }
}
