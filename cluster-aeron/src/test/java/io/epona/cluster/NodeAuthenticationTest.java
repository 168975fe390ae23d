package io.epona.cluster;

import static io.epona.cluster.EncryptedClusterTest.certificate;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.net.InterNodeTls;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerSession;
import io.epona.harness.Ports;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The checks that each end of a connection between nodes applies to the other's certificate. */
@Extended
class NodeAuthenticationTest {
    private static final String HOST = "127.0.0.1";
    private static final String OTHER_HOST = "127.0.0.2";
    private static final int TIMEOUT_MS = 60_000;

    private static TlsFiles member;

    /** Has the member's names and trusts it, but is not trusted by it. */
    private static TlsFiles stranger;

    @TempDir
    private Path directory;

    private final ExecutorService otherEnd = Executors.newSingleThreadExecutor();
    private ServerSocket server;
    private Socket caller;
    private Socket accepted;

    @BeforeAll
    static void issue(@TempDir Path issued) throws Exception {
        member = certificate(issued, "member", "ip:" + HOST);
        Path untrusted = certificate(issued, "stranger", "ip:" + HOST).certificate();
        stranger = new TlsFiles(untrusted, null, member.passwordFile(), member.trust());
    }

    @BeforeEach
    void connect() throws IOException {
        server = new ServerSocket(Ports.next(), 2, InetAddress.getByName(HOST));
        caller = new Socket(HOST, server.getLocalPort());
        accepted = server.accept();
        caller.setSoTimeout(TIMEOUT_MS);
        accepted.setSoTimeout(TIMEOUT_MS);
    }

    @AfterEach
    void close() throws IOException {
        accepted.close();
        caller.close();
        server.close();
        otherEnd.shutdownNow();
    }

    private static InterNodeTls tls(TlsFiles files) throws TlsException {
        return new InterNodeTls(files, HOST, List.of(HOST));
    }

    private static Socket afterFirstByte(Socket socket) throws IOException {
        assertEquals(InterNodeTls.HANDSHAKE, socket.getInputStream().read());
        return socket;
    }

    private NodeSettings nodeThatRequiresTls() {
        return new ClusterSettings(
                        0,
                        LoopbackMembers.create(3),
                        directory,
                        ClusterSettings.MIN_LOG_LENGTH,
                        1_000,
                        new NetworkSettings(0, "", member, true),
                        PreferredLeaders.NONE)
                .forNode();
    }

    private static void assertRejected(String reason, Executable handshake) {
        String message = assertThrows(SSLException.class, handshake).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldRejectItsOwnCertificateForAnotherHost() {
        assertThrows(TlsException.class, () -> InterNodeTls.context(member, OTHER_HOST));
    }

    @Test
    void shouldRejectACalledNodeWithTheCertificateOfAnotherHost() {
        otherEnd.submit(() -> tls(member).accept(afterFirstByte(accepted)));

        assertRejected("certificate is for another host", () -> tls(member).connect(caller, OTHER_HOST));
    }

    @Test
    void shouldRejectACalledNodeWithAnUntrustedCertificate() {
        otherEnd.submit(() -> tls(stranger).accept(afterFirstByte(accepted)));

        assertRejected("subject=CN=node", () -> tls(member).connect(caller, HOST));
    }

    @Test
    void shouldRejectACallerWithAnUntrustedCertificate() {
        otherEnd.submit(() -> tls(stranger).connect(caller, HOST));

        assertRejected("subject=CN=node", () -> tls(member).accept(afterFirstByte(accepted)));
    }

    @Test
    void shouldRejectATrustedCertificateOfANonMember() throws Exception {
        InterNodeTls called = new InterNodeTls(member, HOST, List.of(OTHER_HOST));
        Future<Socket> connecting = otherEnd.submit(() -> tls(member).connect(caller, HOST));

        assertRejected("is for no host in cluster.members", () -> called.accept(afterFirstByte(accepted)));
        assertEquals(caller.getPort(), connecting.get().getPort());
    }

    @Test
    void shouldRejectTheRequestsOfAMemberThatHasLeft() throws Exception {
        NodeSettings settings = nodeThatRequiresTls();
        ClusterSocketFactory sockets = new ClusterSocketFactory(settings);
        otherEnd.submit(
                () -> new PeerConnection(tls(member).connect(caller, HOST)).request(PeerRequestServer.ASK_SCRUB));
        Socket secure = sockets.secure(afterFirstByte(accepted));
        PeerSession session = new PeerSession(accepted, secure, secure.getInputStream(), sockets, null);
        MemberList others = MemberList.parse(settings.memberList().toString().replace(HOST, OTHER_HOST));

        settings.membership()
                .adopt(settings.membership().current().withTarget(others, 1).withMembers(others));

        assertRejected("is for no host in cluster.members", session::serveNext);
    }

    @Test
    void shouldRejectAFallbackToPlaintextAfterAFailedHandshake() {
        ClusterSocketFactory sockets = new ClusterSocketFactory(nodeThatRequiresTls());
        MemberEndpoints called = new ClusterMember(HOST, server.getLocalPort()).endpoints();
        otherEnd.submit(() -> {
            server.accept().close();
            return null;
        });

        assertThrows(IOException.class, () -> sockets.connect(called).close());
    }
}
