package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.store.EffectsFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 0 asks the ports of the two others. */
class FormatPollTest {
    private static final int CURRENT = EffectsFormat.SUPPORTED;

    private final List<NodePort> ports = new ArrayList<>();
    private List<ClusterMember> members;
    private FormatPoll poll;

    private record Advertiser(NodeFormat format) implements NodePort.Node {
        @Override
        public NodeState state() throws IOException {
            throw new IOException("not asked");
        }

        @Override
        public NodePort.Held hold() throws IOException {
            throw new IOException("not asked");
        }

        @Override
        public boolean release() {
            return false;
        }
    }

    @BeforeEach
    void findMembers() throws IOException {
        members = FreeMembers.find(3);
        poll = new FormatPoll(
                new ClusterSettings(0, members, Path.of("unused"), ClusterSettings.MIN_LOG_LENGTH, 1_000));
    }

    @AfterEach
    void closePorts() {
        ports.forEach(NodePort::close);
    }

    private NodePort advertise(int node, int supported) throws IOException {
        NodePort port =
                NodePort.open(members.get(node), new Advertiser(new NodeFormat(supported, NodeFormat.NOT_OPEN)));
        ports.add(port);
        return port;
    }

    @Test
    void shouldFindTheLowestVersion() throws IOException {
        advertise(1, CURRENT - 1);
        advertise(2, CURRENT);

        assertEquals(CURRENT - 1, poll.commonVersion());
    }

    @Test
    void shouldNotExceedItsOwnVersion() throws IOException {
        advertise(1, CURRENT + 1);
        advertise(2, CURRENT + 1);

        assertEquals(CURRENT, poll.commonVersion());
    }

    @Test
    void shouldNotCountWhatAMemberAdvertisedBeforeItWentDown() throws IOException {
        NodePort first = advertise(1, CURRENT);
        assertEquals(EffectsFormat.BASELINE, poll.commonVersion());

        first.close();
        advertise(2, CURRENT);

        assertEquals(EffectsFormat.BASELINE, poll.commonVersion());
    }

    /** Such a release responds to every request that it does not know with its state. */
    @Test
    void shouldTakeANodeThatAdvertisesNothingForTheBaseline() throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        new NodeState(2, "members", NodeState.Phase.FOLLOWS, 0, -1, 4096, 0).write(new DataOutputStream(response));

        NodeFormat format = NodeFormat.read(new DataInputStream(new ByteArrayInputStream(response.toByteArray())));

        assertEquals(new NodeFormat(6, 6), format);
    }
}
