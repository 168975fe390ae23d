package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.NodeState.Phase;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does before it takes part, among others of which a test says how they are. */
class AdmissionTest {
    private final List<NodePort> ports = new ArrayList<>();
    private List<ClusterMember> members;

    @TempDir
    private Path directory;

    @BeforeEach
    void findPorts() throws IOException {
        members = FreeMembers.find(3);
    }

    @AfterEach
    void closePorts() {
        ports.forEach(NodePort::close);
    }

    private ClusterSettings settings(int node) {
        return new ClusterSettings(
                node, members, directory.resolve("node" + node + "/cluster"), ClusterSettings.MIN_LOG_LENGTH, 1_000);
    }

    private Admission admission(int node) {
        ClusterSettings settings = settings(node);
        return new Admission(
                settings, new NodeDrafts(settings.directory(), directory.resolve("node" + node + "/journal")));
    }

    /** Lets a node be there that says this of itself, and has no files to give. */
    private void open(int node, NodeState state) throws IOException {
        ports.add(NodePort.open(members.get(node), new NodePort.Node() {
            @Override
            public NodeFormat format() {
                return NodeFormat.BASELINE;
            }

            @Override
            public NodeState state() {
                return state;
            }

            @Override
            public NodePort.Held hold() throws IOException {
                throw new IOException("no files");
            }

            @Override
            public boolean release() {
                return true;
            }
        }));
    }

    private NodeState state(int node, Phase phase) {
        return new NodeState(node, settings(0).describe(), phase, 0, 1, 0, 0);
    }

    private String refusal(int node) {
        return assertThrows(IOException.class, () -> admission(node).run()).getMessage();
    }

    @Test
    void shouldBeginTogetherWithAllOthers() throws IOException {
        open(1, state(1, Phase.READY));
        open(2, state(2, Phase.READY));

        admission(0).run();

        assertEquals("0", Files.readString(directory.resolve("node0/cluster/node")));
    }

    @Test
    void shouldGoOnWithoutOthersIfItHasAPast() throws IOException {
        Path cluster = Files.createDirectories(directory.resolve("node0/cluster"));
        Files.writeString(cluster.resolve("node"), "0");

        admission(0).run();

        assertTrue(refusalOfCopy(cluster).contains("cluster.node=0 filesOf=2"));
    }

    private String refusalOfCopy(Path cluster) throws IOException {
        Files.writeString(cluster.resolve("node"), "2");
        return refusal(0);
    }

    @Test
    void shouldRefuseMembersThatContradictEachOther() throws IOException {
        open(1, new NodeState(1, "others", Phase.FOLLOWS, 0, 0, 0, 0));
        assertTrue(refusal(0).startsWith("nodes differ in cluster.members"));
    }

    @Test
    void shouldRefuseANumberThatAnotherNodeHas() throws IOException {
        open(1, state(0, Phase.FOLLOWS));
        assertTrue(refusal(0).startsWith("two nodes have one number"));
        open(2, state(2, Phase.NEW));
        String taken = assertThrows(IOException.class, () -> open(2, state(2, Phase.NEW)))
                .getMessage();
        assertTrue(taken.startsWith("cannot listen for other nodes, does this one run already?"), taken);
    }

    @Test
    void shouldSurviveCallersThatAreNoNodes() throws IOException {
        open(1, state(1, Phase.LEADS));
        for (byte[] sent :
                List.of(new byte[0], "GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII))) {
            try (Socket caller =
                    new Socket(InetAddress.getLoopbackAddress(), members.get(1).port())) {
                new DataOutputStream(caller.getOutputStream()).write(sent);
                caller.shutdownOutput();
                assertEquals(-1, new DataInputStream(caller.getInputStream()).read());
            }
        }
        assertEquals(state(1, Phase.LEADS), NodeCall.state(members.get(1)).orElseThrow());
    }
}
