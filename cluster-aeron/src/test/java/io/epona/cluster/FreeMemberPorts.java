package io.epona.cluster;

import io.epona.testing.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Finds consecutive free ports for nodes, below the ephemeral range from which other nodes get their source ports. */
public final class FreeMemberPorts {
    private FreeMemberPorts() {}

    public static synchronized List<ClusterMember> find(int count) {
        List<ClusterMember> members = new ArrayList<>();
        while (members.size() < count) {
            int[] row =
                    IntStream.generate(Ports::next).limit(ClusterMember.PORTS).toArray();
            if (row[row.length - 1] - row[0] == row.length - 1) {
                members.add(new ClusterMember("127.0.0.1", row[0]));
            }
        }
        return members;
    }
}
