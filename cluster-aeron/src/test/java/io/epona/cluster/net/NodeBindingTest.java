package io.epona.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.base.NodeSettings;
import io.epona.harness.Ports;
import io.epona.protocol.transport.HostAddressCache;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No machine has an address of 203.0.113.0/24, and nothing is sent to one. */
class NodeBindingTest {
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, String> lateAddresses = new ConcurrentHashMap<>();
    private final HostAddressCache names = new HostAddressCache(this::lookUp);
    private final int port = Ports.next();
    private final List<MemberEndpoints> members = Stream.of("mq0", "mq1", "mq2")
            .map(host -> new MemberEndpoints(host, port))
            .toList();

    @TempDir
    private Path directory;

    /** A late name resolves from the second lookup on. */
    private InetAddress[] lookUp(String host) throws UnknownHostException {
        String address = HostAddressCache.isAddress(host) ? host : addresses.get(host);
        if (address == null) {
            addresses.putAll(lateAddresses);
            throw new UnknownHostException(host);
        }
        return InetAddress.getAllByName(address);
    }

    private void resolveTo(String own, String others) {
        Map.of("mq0", own, "mq1", others, "mq2", others).forEach(addresses::put);
        addresses.values().removeIf("unknown"::equals);
    }

    private NodeSettings settings(String bindAddress) {
        MembershipStore membership = new MembershipStore(new MemberList(members), directory);
        return new NodeSettings(
                0, membership, directory, 0, 1_000, 0, "", null, false, Set.of(), 0, bindAddress, names);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.1.1,   127.0.0.1,   '',          true,  AS_NAMED,        127.0.1.1",
        "127.0.1.1,   203.0.113.2, '',          true,  WIDENED,         0.0.0.0",
        "127.0.1.1,   unknown,     '',          true,  WIDENED,         0.0.0.0",
        "127.0.1.1,   203.0.113.2, '',          false, LOOPBACK_ONLY,   127.0.1.1",
        "127.0.1.1,   203.0.113.2, 0.0.0.0,     false, AS_NAMED,        0.0.0.0",
        "127.0.1.1,   203.0.113.2, 127.0.0.1,   true,  AS_NAMED,        127.0.0.1",
        "203.0.113.1, 203.0.113.2, '',          true,  WIDENED,         0.0.0.0",
        "203.0.113.1, 203.0.113.2, '',          false, MISSING_ADDRESS,",
        "203.0.113.1, 203.0.113.2, ::,          false, AS_NAMED,        0.0.0.0",
        "203.0.113.1, 203.0.113.2, 203.0.113.9, true,  MISSING_ADDRESS,",
        "203.0.113.1, 203.0.113.2, other,       true,  UNKNOWN_NAME,",
        "unknown,     203.0.113.2, 0.0.0.0,     true,  UNKNOWN_NAME,"
    })
    void shouldBindAllAddressesOnlyWithTlsOrOnRequest(
            String own, String others, String configured, boolean hasTls, NodeBinding.Outcome outcome, String bound) {
        resolveTo(own, others);

        NodeBinding binding = NodeBinding.of(configured, members.getFirst(), members, hasTls, names);

        assertEquals(outcome, binding.outcome());
        assertEquals(bound, binding.address() == null ? null : binding.address().getHostAddress());
    }

    @Test
    void shouldOpenTcpAndUdpPortsOnTheBindAddress() throws Exception {
        resolveTo("203.0.113.1", "203.0.113.2");
        ClusterSocketFactory sockets = new ClusterSocketFactory(settings("127.0.0.1"));
        InetSocketAddress bound = new InetSocketAddress("127.0.0.1", port);

        try (ServerSocket tcp = sockets.listen();
                AeronUdpSocketSelector udp = sockets.openSockets(() -> 0)) {
            assertEquals(bound, tcp.getLocalSocketAddress());
            assertEquals(bound, udp.getManagedPort(null, new InetSocketAddress("203.0.113.1", port)));
            assertEquals(
                    bound.getAddress(),
                    udp.getManagedPort(null, new InetSocketAddress("203.0.113.1", 0))
                            .getAddress());
        }
    }

    @Test
    void shouldWaitForItsOwnName() throws Exception {
        lateAddresses.put("mq0", "127.0.0.1");

        assertTrue(new ClusterSocketFactory(settings("")).awaitBindAddress().isLoopbackAddress());
    }

    @Test
    void shouldStopWaitingWhenTheNodeStops() {
        ClusterSocketFactory sockets = new ClusterSocketFactory(settings(""));

        sockets.stopWaiting();

        assertThrows(IOException.class, sockets::listen);
    }

    @Test
    void shouldReachAPeerAndKeepItsFrameLengthWhileLookupsFail() throws Exception {
        resolveTo("127.0.0.1", "127.0.0.1");
        NodeSettings settings = settings("");
        ClusterSocketFactory sockets = new ClusterSocketFactory(settings);
        int mtu = settings.mtu();

        addresses.clear();

        try (ServerSocket peer = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"));
                Socket socket = sockets.connect(members.get(1))) {
            assertEquals(peer.getLocalSocketAddress(), socket.getRemoteSocketAddress());
        }
        assertEquals(mtu, settings.mtu());
    }

    @Test
    void shouldNotTakeItsOwnLoopbackNameForOneMachine() {
        resolveTo("127.0.1.1", "203.0.113.2");

        assertFalse(settings("").isOnOneMachine());
    }
}
