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
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The parts of a node around Aeron that take part in a change of the members. Its decisions are those of {@link MemberAdmission}. */
final class SimulatedMachine {
    static final long CLUSTER_ID = 1;
    static final int EFFECTS_VERSION = EffectsSchemaVersions.SUPPORTED;

    /** No disk is full, and no log is purged. */
    private static final StorageReport STORAGE = new StorageReport(0, 0, 0, Long.MAX_VALUE);

    final SimulatedNode node;
    final MemberEndpoints address;
    private final SimulatedCluster cluster;

    private boolean isOn;

    /** Null until the machine is first turned on. */
    private MemberList configured;

    /** Null if the node has files, which then hold its membership. */
    private Membership inMemory;

    private SimulatedResync resync;

    SimulatedMachine(SimulatedCluster cluster, SimulatedNode node) {
        this.cluster = cluster;
        this.node = node;
        address = cluster.address(node.id);
    }

    /** Turns the machine on, if it is off. */
    void configure(MemberList list) {
        configured = list;
        isOn = true;
        cluster.configure(node.id, list);
    }

    /** The old files stay on the simulated disk until a resync, but nothing reads them. */
    void erase() throws IOException {
        kill();
        inMemory = Membership.configured(configured);
    }

    void turnOff() throws IOException {
        kill();
        isOn = false;
    }

    private void kill() throws IOException {
        resync = null;
        if (node.isUp()) {
            node.kill();
        }
    }

    boolean isOn() {
        return isOn;
    }

    Optional<MemberList> configured() {
        return Optional.ofNullable(configured);
    }

    boolean isEmpty() {
        return inMemory != null;
    }

    MembershipReport report() throws IOException {
        return new MembershipReport(
                configured.addresses().indexOf(address),
                isEmpty() ? inMemory : node.settings().membership().current(),
                node.isUp() ? node.status().role() : Role.STARTING,
                isEmpty() ? RaftState.EMPTY : RaftState.INTACT,
                EFFECTS_VERSION,
                configured,
                STORAGE);
    }

    boolean knows(MemberEndpoints other, Membership own) {
        return configured.addresses().contains(other) || own.addresses().anyMatch(other::equals);
    }

    /** Learns from the others' reports, and then starts, resyncs, waits or exits. */
    MemberAdmission act(Map<MemberEndpoints, MembershipReport> others) throws Exception {
        MembershipReport own = report();
        // As a real node does, one with files starts before it asks.
        if (node.isDown() && !isEmpty() && node.settings().isReplica()) {
            node.start();
            return MemberAdmission.PROCEED;
        }
        Membership latest = MemberAdmission.latest(own.membership(), CLUSTER_ID, others.values());
        if (!isEmpty()) {
            node.settings().membership().adopt(latest);
        } else if (!latest.equals(inMemory)) {
            inMemory = latest;
            resync = null;
        }
        MemberAdmission admission = MemberAdmission.of(
                latest, own.node(), address, own.raftState(), own.storage().copyEnd(), others);
        if (admission == MemberAdmission.EXIT) {
            cluster.trace(node.id, "exits");
            turnOff();
        } else if (admission == MemberAdmission.PROCEED && isEmpty()) {
            copy();
        }
        return admission;
    }

    private void copy() throws IOException {
        resync = resync != null
                ? resync
                : new SimulatedResync(cluster, node, inMemory.members().quorum());
        if (resync.poll()) {
            node.settings().membership().adopt(inMemory);
            inMemory = null;
            resync = null;
        }
    }
}
