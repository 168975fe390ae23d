package io.epona.cluster.peer;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.peer.MemberListReport.RaftState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node's report on a change of the members while the cluster serves.
 *
 * @param effectsVersion the highest effects version that the node supports
 * @param configured the {@code cluster.members} of its next start
 */
public record MembershipReport(
        int node,
        Membership membership,
        Role role,
        RaftState raftState,
        int effectsVersion,
        MemberList configured,
        StorageReport storage) {
    /** Starts the response. */
    private static final int MAGIC = 0x45504F43;

    /** All that the node has for the present and the future members. */
    List<MemberEndpoints> addresses() {
        return Stream.concat(membership.addresses(), configured.addresses().stream())
                .toList();
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        out.writeInt(node);
        out.writeUTF(membership.text());
        out.writeUTF(role.name());
        out.writeUTF(raftState.name());
        out.writeInt(effectsVersion);
        out.writeUTF(configured.toString());
        storage.write(out);
    }

    static MembershipReport read(DataInput in) throws IOException {
        PeerConnection.expect(MAGIC, in);
        try {
            return new MembershipReport(
                    in.readInt(),
                    Membership.parse(in.readUTF()),
                    NodeStatusReport.role(in.readUTF()),
                    RaftState.valueOf(in.readUTF()),
                    in.readInt(),
                    MemberList.parse(in.readUTF()),
                    StorageReport.read(in));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("node reports an unreadable membership: cause=" + e.getMessage(), e);
        }
    }
}
