package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.net.InterNodeTls;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that are well-formed, but that peers would reject, do not replace those in force. */
@Extended
class CertificateReloadTest {
    private static final String HOST = "node0.example";

    @TempDir
    private static Path issued;

    private static LocalCertificateAuthority authority;
    private static LocalCertificateAuthority nextAuthority;
    private static Path valid;
    private static Path ofAnotherHost;
    private static Path ofNextAuthority;
    private static Path serverOnly;
    private static Path clientOnly;

    @TempDir
    private Path directory;

    private TlsFiles files;

    @BeforeAll
    static void issue() throws Exception {
        authority = LocalCertificateAuthority.in(issued);
        nextAuthority = LocalCertificateAuthority.in(issued.resolve("next"));
        valid = authority.issueToHost("valid", List.of(HOST), 2);
        ofAnotherHost = authority.issueToHost("other", List.of("node1.example"), 3);
        ofNextAuthority = nextAuthority.issueToHost("next", List.of(HOST), 3);
        serverOnly = authority.issue("server", "CN=node", 3, "-ext", "san=dns:" + HOST, "-ext", "eku=serverAuth");
        clientOnly = authority.issue("client", "CN=node", 3, "-ext", "san=dns:" + HOST, "-ext", "eku=clientAuth");
    }

    @BeforeEach
    void install() throws IOException {
        files = new TlsFiles(directory.resolve("node.pem"), null, null, directory.resolve("trust.pem"));
        replace(files.certificate(), valid);
        replace(files.trust(), authority.certificate());
    }

    private void replace(Path file, Path... sources) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path source : sources) {
            text.append(Files.readString(source));
        }
        Files.move(Files.writeString(directory.resolve("draft"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private void assertRejected(ReloadingSslContext context, Path file, Path source, String reason) throws IOException {
        Instant inForce = context.validUntil();

        replace(file, source);

        assertTrue(context.reloadError().contains(reason), context::reloadError);
        assertEquals(inForce, context.validUntil());
    }

    @Test
    void shouldKeepANodesCertificateIfTheOtherNodesWouldRejectTheNewOne() throws Exception {
        ReloadingSslContext node = InterNodeTls.context(files, HOST);

        assertRejected(node, files.certificate(), ofAnotherHost, "is not for this node's host");
        assertRejected(node, files.certificate(), serverOnly, "missing=clientAuth");
        assertRejected(node, files.certificate(), clientOnly, "missing=serverAuth");
        assertRejected(node, files.certificate(), ofNextAuthority, "cluster.tls.trust rejects");

        replace(files.certificate(), valid);
        assertEquals("", node.reloadError());
        assertRejected(node, files.trust(), nextAuthority.certificate(), "cluster.tls.trust rejects");
    }

    @Test
    void shouldNotStartANodeThatCannotConnectToTheOthers() throws Exception {
        replace(files.certificate(), serverOnly);

        assertThrows(TlsException.class, () -> InterNodeTls.context(files, HOST));
    }

    @Test
    void shouldStartANodeWhoseCertificateIsTrustedItselfWhateverItsUsages() throws Exception {
        replace(files.certificate(), serverOnly);
        replace(files.trust(), serverOnly);

        ReloadingSslContext node = InterNodeTls.context(files, HOST);

        // A reload asks the JDK's trust manager, as a peer does.
        replace(files.trust(), serverOnly, nextAuthority.certificate());
        assertEquals("", node.reloadError());
    }

    @Test
    void shouldAcceptEachStepOfACaRotation() throws Exception {
        ReloadingSslContext node = InterNodeTls.context(files, HOST);
        Instant first = node.validUntil();

        replace(files.trust(), authority.certificate(), nextAuthority.certificate());
        assertEquals("", node.reloadError());
        replace(files.certificate(), ofNextAuthority);
        assertEquals("", node.reloadError());
        replace(files.trust(), nextAuthority.certificate());
        assertEquals("", node.reloadError());

        assertNotEquals(first, node.validUntil());
    }

    @Test
    void shouldKeepABrokersCertificateIfEveryClientWouldRejectTheNewOne() throws Exception {
        ReloadingSslContext broker =
                new ReloadingSslContext(new ServerTls(files, ServerTls.ClientCertificates.OPTIONAL));

        assertRejected(broker, files.certificate(), ofAnotherHost, "none of the former hosts");
        assertRejected(broker, files.certificate(), clientOnly, "missing=serverAuth");

        replace(files.certificate(), ofNextAuthority);
        assertEquals("", broker.reloadError());
    }

    @Test
    void shouldKeepACertificateIfTheNewOneLacksItsIntermediateCertificate() throws Exception {
        Path store = Files.copy(issued.resolve("authority.p12"), directory.resolve("chain.p12"));
        for (String alias : List.of("intermediate", "rekeyed")) {
            KeytoolRunner.generateKeyPair(
                    store, alias, "CN=intermediate", 3, "-signer", "authority", "-ext", "bc:c=ca:true");
        }
        KeytoolRunner.generateKeyPair(store, "broker", "CN=broker", 2, "-signer", "intermediate");
        replace(files.certificate(), chain(store, "broker", "intermediate"));
        ReloadingSslContext broker =
                new ReloadingSslContext(new ServerTls(files, ServerTls.ClientCertificates.OPTIONAL));

        assertRejected(broker, files.certificate(), chain(store, "broker"), "intermediate certificate is missing");
        assertRejected(
                broker,
                files.certificate(),
                chain(store, "broker", "rekeyed"),
                "intermediate certificate does not fit");
    }

    /** Writes a PEM file with these certificates of a key store, and the key of the first. */
    private Path chain(Path store, String... aliases) throws Exception {
        char[] password = KeytoolRunner.PASSWORD.toCharArray();
        KeyStore keys = KeyStore.getInstance(store.toFile(), password);
        StringBuilder text = new StringBuilder();
        for (String alias : aliases) {
            text.append(LocalCertificateAuthority.pem(
                    "CERTIFICATE", keys.getCertificate(alias).getEncoded()));
        }
        text.append(LocalCertificateAuthority.pem(
                "PRIVATE KEY", keys.getKey(aliases[0], password).getEncoded()));
        return Files.writeString(directory.resolve("chain.pem"), text);
    }
}
