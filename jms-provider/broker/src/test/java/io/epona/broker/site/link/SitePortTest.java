package io.epona.broker.site.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.users.Users;
import io.epona.harness.Ports;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.scram.ScramServer;
import io.epona.protocol.scram.ScramVerifier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames and limits, on the site port of a node that has no agent. */
class SitePortTest {
    private final LinkThreads threads = new LinkThreads();
    private final int port = Ports.next();
    private final SiteEndpoint endpoint = SiteEndpoint.of("127.0.0.1:" + port);
    private SiteLink link;

    @BeforeEach
    void listen(@TempDir Path directory) throws IOException {
        link = new SiteLink(
                new LocalSite(SiteSettings.DEFAULT, Map.of(), 0, directory, Optional::empty),
                new InetSocketAddress("127.0.0.1", port),
                null,
                Users::none,
                SiteEndpoint.of("127.0.0.1:" + Ports.next()),
                List::of);
    }

    @AfterEach
    void close() {
        threads.close();
        link.close();
    }

    private LinkSocket connect(int to) throws IOException {
        LinkSocket socket = threads.watch(new Socket(), 60_000);
        socket.connect(new EponaUri.Host("127.0.0.1", to), null);
        return socket;
    }

    private SiteConnection logIn() throws IOException, RequestRejectedException {
        SiteConnection connection = new SiteConnection(threads);
        connection.open(endpoint, endpoint.addresses().getFirst());
        return connection;
    }

    private FrameType responseToFirst(FrameType type, BlockWriter body) throws IOException {
        try (LinkSocket socket = connect(port)) {
            LinkFrame.write(socket, type, body);
            return LinkFrame.read(socket, LinkFrame.MAX_LOGIN_LENGTH).type();
        }
    }

    @Test
    void shouldRejectEveryRequestBeforeTheLogin() throws IOException {
        for (FrameType type : EnumSet.complementOf(EnumSet.of(FrameType.LOGIN))) {
            assertEquals(FrameType.REJECTED, responseToFirst(type, new BlockWriter()), type.name());
        }
    }

    @ParameterizedTest
    @CsvSource({"-1,OK", "0,OK", "1,REJECTED"})
    void shouldSkipUnknownFieldsUpToTheLengthLimit(int excess, FrameType expected) throws IOException {
        byte[] unknown = new byte[LinkFrame.MAX_LOGIN_LENGTH - 2 * Long.BYTES + excess];

        assertEquals(
                expected,
                responseToFirst(FrameType.LOGIN, new BlockWriter().text("").bytes(unknown)));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 1, Long.MAX_VALUE})
    void shouldRejectAFieldThatExceedsItsFrame(long length) throws IOException {
        assertEquals(FrameType.REJECTED, responseToFirst(FrameType.LOGIN, new BlockWriter().number(length)));
    }

    @Test
    void shouldReadMissingFieldsAsZero() throws IOException {
        assertEquals(SiteRequest.STATUS, SiteCodec.request(new BlockReader(ByteBuffer.allocate(0))));
    }

    @Test
    void shouldAskForAnUpgradeOnAnUnknownRequest() throws Exception {
        SiteConnection connection = logIn();

        assertTrue(assertThrows(
                        RequestRejectedException.class, () -> connection.call(FrameType.UNKNOWN, new BlockWriter()))
                .getMessage()
                .contains("upgrade"));
    }

    @Test
    void shouldEndAConnectionOfAnotherProtocolWithAReason() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));

            assertTrue(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .contains("this is a site port"));
        }
    }

    @Test
    void shouldCloseTheOldestIdleSocketForANewLogin() throws Exception {
        LinkSocket oldest = connect(port);
        for (int i = 1; i < SiteListener.MAX_LOGINS; i++) {
            connect(port);
        }

        assertThrows(NoAgentException.class, logIn()::status);
        assertThrows(IOException.class, () -> {
            LinkFrame.write(oldest, FrameType.LOGIN, new BlockWriter());
            oldest.read(1);
        });
    }

    @Test
    void shouldLimitTheSessions() throws Exception {
        for (int i = 0; i < SiteListener.MAX_SESSIONS; i++) {
            logIn();
        }

        assertTrue(assertThrows(RequestRejectedException.class, this::logIn)
                .getMessage()
                .contains("too many"));
    }

    @Test
    void shouldDetectDamageToAnyByteOfAFrame() throws IOException {
        try (ServerSocket echo = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int length = 24;
            for (int damaged = 0; damaged < length; damaged++) {
                try (LinkSocket socket = connect(echo.getLocalPort());
                        Socket peer = echo.accept()) {
                    LinkFrame.write(socket, FrameType.OK, new BlockWriter().number(1));
                    byte[] frame = peer.getInputStream().readNBytes(length);
                    frame[damaged] ^= 1;
                    peer.getOutputStream().write(frame);

                    assertThrows(ProtocolException.class, () -> LinkFrame.read(socket, LinkFrame.MAX_RESPONSE_LENGTH));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTimeOutOnAPeerThatHasStalled(boolean isWriting) throws IOException {
        try (ServerSocket stalled = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            LinkSocket socket = connect(stalled.getLocalPort());
            socket.onLoggedIn();
            socket.setTimeout(50);

            IOException failure = assertThrows(IOException.class, () -> {
                while (isWriting) {
                    socket.write(new byte[1 << 20]);
                }
                socket.read(1);
            });

            assertEquals("connection timed out: waitedMs=50", failure.getMessage());
        }
    }

    @Test
    void shouldTellAResponseFromSilence() throws IOException {
        assertEquals(LinkFailure.Kind.NO_STATUS, failureAt(endpoint));
        assertEquals(LinkFailure.Kind.REJECTION, failureAt(endpoint.withLogin("site", () -> "wrong")));
        assertEquals(LinkFailure.Kind.SILENCE, failureAt(SiteEndpoint.of("127.0.0.1:" + Ports.next())));
    }

    private LinkFailure.Kind failureAt(SiteEndpoint site) throws IOException {
        try (AgentSearch search = new AgentSearch(site, threads)) {
            assertEquals(Optional.empty(), search.await(Deadline.in(60_000), _ -> true));
            return search.failureKind();
        }
    }

    @Test
    void shouldRejectASiteThatAcceptsALoginWithoutKnowingThePassword() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            EponaUri.Host address = new EponaUri.Host("127.0.0.1", server.getLocalPort());
            SiteEndpoint site = new SiteEndpoint(List.of(address), null, LoginMechanism.SCRAM, "site", () -> "secret");
            FutureTask<RequestRejectedException> login = new FutureTask<>(() -> assertThrows(
                    RequestRejectedException.class, () -> new SiteConnection(threads).open(site, address)));
            threads.start("login", login);

            acceptAnyProof(threads.watch(server.accept(), 60_000));

            assertEquals(
                    ErrorCode.AUTHENTICATION_FAILED,
                    login.get(1, TimeUnit.MINUTES).code());
        }
    }

    private static void acceptAnyProof(LinkSocket socket) throws Exception {
        socket.accept(null);
        BlockReader login = LinkFrame.read(socket, LinkFrame.MAX_LOGIN_LENGTH).body();
        assertEquals(LoginMechanism.SCRAM.label(), login.text());
        ScramVerifier other = ScramVerifier.of("other".toCharArray(), ScramVerifier.MIN_ITERATIONS);
        LinkFrame.write(
                socket,
                FrameType.OK,
                new BlockWriter().text(ScramServer.begin(login.text()).challenge(other)));
        LinkFrame.read(socket, LinkFrame.MAX_LOGIN_LENGTH);
        LinkFrame.write(
                socket,
                FrameType.OK,
                new BlockWriter().text("v=" + Base64.getEncoder().encodeToString(new byte[32])));
    }
}
