package io.epona.server.certificate;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.protocol.tls.TlsFiles;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** An authority, a broker's certificate, and that of the user alice, made for a test class. */
final class TestCertificates {
    private static final int TIMEOUT_MS = 10_000;

    final LocalCertificateAuthority authority;
    final Path broker;
    final Path alice;

    TestCertificates(Path directory) throws Exception {
        authority = LocalCertificateAuthority.in(directory);
        broker = authority.issueToHost("broker", List.of("localhost", "127.0.0.1"), 2);
        alice = authority.issueToUser("alice", 2);
    }

    Path trust() {
        return authority.certificate();
    }

    /** An in-memory broker with a TLS port. */
    BrokerBuilder builder(ClientCertificates clients) {
        return EponaBroker.builder().inMemory().port(Ports.next()).tls(tls(broker, clients));
    }

    ServerTls tls(Path certificate, ClientCertificates clients) {
        Path trust = clients == ClientCertificates.NONE ? null : trust();
        return new ServerTls(new TlsFiles(certificate, null, null, trust), clients);
    }

    /** A context that trusts the CA. */
    SSLContext trustingContext() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(trust())) {
            Certificate certificate = CertificateFactory.getInstance("X.509").generateCertificate(in);
            store.setCertificateEntry("authority", certificate);
        }
        TrustManagerFactory trusting = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusting.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trusting.getTrustManagers(), null);
        return context;
    }

    /** The certificate that a server presents to a client using the given TLS version. */
    X509Certificate shownAt(int port, String version) throws Exception {
        try (SSLSocket socket =
                (SSLSocket) trustingContext().getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setEnabledProtocols(new String[] {version});
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }
}
