package io.epona.cluster;

import io.epona.harness.Ports;
import java.util.ArrayList;
import java.util.List;

/** The addresses of a cluster on this machine. */
public final class LoopbackMembers {
    private LoopbackMembers() {}

    public static List<ClusterMember> create(int count) {
        List<ClusterMember> members = new ArrayList<>();
        while (members.size() < count) {
            members.add(new ClusterMember("127.0.0.1", Ports.nextRange(ClusterMember.PORTS)));
        }
        return members;
    }
}
