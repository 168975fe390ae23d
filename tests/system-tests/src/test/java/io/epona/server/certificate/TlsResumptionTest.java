package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.ConditionPoller;
import io.epona.protocol.tls.CertificateSubjectNames;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.ClientTlsContexts;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.production.LoopbackTls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client resumes its TLS sessions, but never one that a full handshake would reject. */
@Extended
class TlsResumptionTest {
    private static final int ROUNDS = 3;
    private static final int BUFFER_LENGTH = 64 * 1024;

    /** A server's first flight is longer than this if it has a certificate. */
    private static final int MAX_RESUMED_FLIGHT = 500;

    @TempDir
    private static Path issued;

    private static LocalCertificateAuthority authority;
    private static Path host;

    @TempDir
    private Path directory;

    private final ClientTlsContexts contexts = new ClientTlsContexts();
    private TlsFiles ofClient;
    private TlsFiles ofServer;
    private SSLContext server;

    private record Handshake(boolean isResumed, List<String> clientNames, List<String> serverNames) {}

    @BeforeAll
    static void issue() throws Exception {
        authority = LocalCertificateAuthority.in(issued);
        host = authority.issueToHost("host", List.of("first.example", "localhost"), 2);
    }

    @BeforeEach
    void establishASession() throws Exception {
        ofClient = install("client");
        ofServer = install("server");
        server = new ServerTls(ofServer, ClientCertificates.REQUIRED).context();
        assertFalse(shakeHands().isResumed());
        assertTrue(shakeHands().isResumed());
    }

    private TlsFiles install(String side) throws IOException {
        String both = Files.readString(authority.certificate()) + Files.readString(LoopbackTls.trust());
        return new TlsFiles(
                Files.copy(host, directory.resolve(side + ".pem")),
                null,
                null,
                Files.writeString(directory.resolve(side + "-trust.pem"), both));
    }

    private static void replace(Path file, Path source) throws IOException {
        Files.copy(source, file, StandardCopyOption.REPLACE_EXISTING);
    }

    private Handshake shakeHands() throws Exception {
        return shakeHands(new ClientTls(ofClient, null), "localhost", 1, server);
    }

    private Handshake shakeHands(ClientTls client, String hostName, int port, SSLContext peer) throws Exception {
        SSLEngine connecting = contexts.engine(client, hostName, port);
        SSLEngine accepting = peer.createSSLEngine();
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_LENGTH);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_LENGTH);
        advance(connecting, toClient, toServer);
        advance(accepting, toServer, toClient);
        boolean isResumed = toClient.position() <= MAX_RESUMED_FLIGHT;
        for (int i = 0; i < ROUNDS; i++) {
            advance(connecting, toClient, toServer);
            advance(accepting, toServer, toClient);
        }
        return new Handshake(
                isResumed,
                CertificateSubjectNames.ofPeer(accepting.getSession()),
                CertificateSubjectNames.ofPeer(connecting.getSession()));
    }

    /** Lets one side read and write as far as it can. */
    private static void advance(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        in.flip();
        int progress;
        do {
            progress = engine.wrap(ByteBuffer.allocate(0), out).bytesProduced();
            progress += engine.unwrap(in, ByteBuffer.allocate(BUFFER_LENGTH)).bytesConsumed();
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        } while (progress > 0);
        in.compact();
    }

    @Test
    void shouldKnowBothPeersOfAResumedSession() throws Exception {
        Handshake third = shakeHands();

        assertTrue(third.isResumed());
        assertTrue(third.clientNames().contains("first.example"), third::toString);
        assertEquals(third.clientNames(), third.serverNames());
    }

    @Test
    void shouldNotResumeASessionUnderAnotherHostName() {
        assertThrows(SSLException.class, () -> shakeHands(new ClientTls(ofClient, null), "other.example", 1, server));
    }

    @Test
    void shouldUseRenewedCertificatesAtOnce() throws Exception {
        replace(ofClient.certificate(), LoopbackTls.certificateAndKey());
        assertFalse(shakeHands().clientNames().contains("first.example"));

        replace(ofServer.certificate(), LoopbackTls.certificateAndKey());
        assertFalse(shakeHands().serverNames().contains("first.example"));
        assertTrue(shakeHands().isResumed());
    }

    @Test
    void shouldRejectAClientThatTheServerTrustsNoLonger() throws Exception {
        replace(ofServer.trust(), LoopbackTls.trust());

        assertThrows(SSLException.class, this::shakeHands);
    }

    @Test
    void shouldNoticeWithdrawnTrustInAFileWithTheSameSizeAndTime() throws Exception {
        FileTime modified = Files.getLastModifiedTime(ofClient.trust());
        String other = Files.readString(LoopbackTls.trust());
        Files.writeString(ofClient.trust(), other + "\n".repeat((int) Files.size(ofClient.trust()) - other.length()));
        Files.setLastModifiedTime(ofClient.trust(), modified);

        assertThrows(SSLException.class, this::shakeHands);
    }

    @Test
    void shouldFailOnceAFileIsMissing() throws Exception {
        Files.delete(ofClient.trust());

        assertThrows(TlsException.class, this::shakeHands);
    }

    @Test
    void shouldResumeNothingWhileTheJdkChecksRevocation() throws Exception {
        System.setProperty("com.sun.net.ssl.checkRevocation", "true");
        try {
            assertFalse(shakeHands().isResumed());
            assertFalse(shakeHands().isResumed());
        } finally {
            System.clearProperty("com.sun.net.ssl.checkRevocation");
        }
    }

    @Full
    @Test
    void shouldResumeNoSessionOfAnExpiredCertificateOnEitherSide() throws Exception {
        Path brief = authority.issue("brief", "CN=localhost", 1, "-startdate", "-1d+6S");
        TlsFiles briefFiles = new TlsFiles(brief, null, null, authority.certificate());
        ServerTls briefTls = new ServerTls(briefFiles, ClientCertificates.REQUIRED);
        Instant expiry = briefTls.validUntil();
        SSLContext briefServer = briefTls.context();
        // Like an application's own context, this one does not notice that its certificate has expired.
        ClientTls briefClient = new ClientTls(briefFiles, null, new ClientTls(briefFiles, null).readFiles());
        ClientTls client = new ClientTls(ofClient, null);
        for (boolean isResumed : List.of(false, true)) {
            assertEquals(
                    isResumed, shakeHands(briefClient, "localhost", 2, server).isResumed());
            assertEquals(
                    isResumed, shakeHands(client, "localhost", 2, briefServer).isResumed());
        }

        assertTrue(ConditionPoller.await(() -> InstantSource.system().instant().isAfter(expiry.plusMillis(1)), 10_000));

        assertThrows(SSLException.class, () -> shakeHands(briefClient, "localhost", 2, server));
        assertThrows(SSLException.class, () -> shakeHands(client, "localhost", 2, briefServer));
        assertTrue(shakeHands().clientNames().contains("first.example"));
    }
}
