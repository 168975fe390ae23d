package io.epona.cluster.net;

import io.epona.protocol.tls.CertificateSubjectNames;
import io.epona.protocol.tls.CertificateUsage;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Mutual TLS on the TCP port between nodes. Renewed certificate files count for the next connection. Thread-safe. */
public final class InterNodeTls {
    /** The first byte of a TLS connection. */
    public static final int HANDSHAKE = 0x16;

    private static final String[] VERSIONS = {"TLSv1.3"};

    private final ReloadingSslContext context;
    private final Supplier<List<String>> memberHosts;

    /**
     * @param host this node's, in {@code cluster.members}
     * @throws TlsException if one of the files cannot be used
     */
    public InterNodeTls(TlsFiles files, String host, List<String> memberHosts) throws TlsException {
        this(files, host, () -> memberHosts);
    }

    InterNodeTls(TlsFiles files, String host, Supplier<List<String>> memberHosts) throws TlsException {
        context = context(files, host);
        this.memberHosts = memberHosts;
    }

    /**
     * Reads a node's files, and checks them now and on each reload as the other nodes will. Only those would notice
     * otherwise, and only at their next connection.
     */
    public static ReloadingSslContext context(TlsFiles files, String host) throws TlsException {
        return new ReloadingSslContext(new ServerTls(files, ServerTls.ClientCertificates.REQUIRED), (former, read) -> {
            X509Certificate own = read.chain().getFirst();
            List<String> names = CertificateSubjectNames.hosts(own);
            if (names.stream().noneMatch(name -> CertificateSubjectNames.matches(name, bare(host)))) {
                throw new CertificateException(
                        "cluster.tls.certificate is not for this node's host in cluster.members: host=" + host
                                + " names=" + names);
            }
            if (isIssuerTrusted(read) && !isPinned(own, read)) {
                CertificateUsage.SERVER.require(own);
                CertificateUsage.CLIENT.require(own);
            }
            // If the node trusted its own issuer before, assume that its peers trust the same CAs, and check the new
            // certificate against them. That does not hold if each node trusts only the others' certificates.
            if (former != null && isIssuerTrusted(former)) {
                checkTrusted(read);
            }
        });
    }

    /** A peer does not check the usages of a certificate that is itself in its truststore. */
    private static boolean isPinned(X509Certificate own, ReloadingSslContext.Content content) {
        return own.getIssuerX500Principal().equals(own.getSubjectX500Principal())
                || List.of(content.trust().getAcceptedIssuers()).contains(own);
    }

    /** Whether the trusted CAs include the issuer of the certificate, even if that certificate has expired. */
    private static boolean isIssuerTrusted(ReloadingSslContext.Content content) {
        return Stream.of(content.trust().getAcceptedIssuers())
                .anyMatch(authority -> content.chain().stream()
                        .anyMatch(each -> each.equals(authority)
                                || each.getIssuerX500Principal().equals(authority.getSubjectX500Principal())));
    }

    private static void checkTrusted(ReloadingSslContext.Content content) throws CertificateException {
        X509Certificate[] chain = content.chain().toArray(X509Certificate[]::new);
        try {
            // The key exchange of TLS 1.3 has no name.
            content.trust().checkServerTrusted(chain, "UNKNOWN");
            content.trust().checkClientTrusted(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw new CertificateException(
                    "cluster.tls.trust rejects this node's own certificate: " + e.getMessage(), e);
        }
    }

    /** See {@link ReloadingSslContext#reloadError}. */
    public String reloadError() {
        return context.reloadError();
    }

    /** Completes the handshake with a member, whose certificate must be for its host. */
    public Socket connect(Socket socket, String host) throws IOException {
        SSLSocket secure =
                (SSLSocket) context.getSocketFactory().createSocket(socket, bare(host), socket.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setProtocols(VERSIONS);
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /**
     * Completes the handshake with a caller whose first byte has been read. Its certificate must be for the host of a
     * member, since the same authority may issue certificates to applications.
     */
    public Socket accept(Socket socket) throws IOException {
        InputStream consumed = new ByteArrayInputStream(new byte[] {HANDSHAKE});
        SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(socket, consumed, true);
        secure.setEnabledProtocols(VERSIONS);
        secure.setNeedClientAuth(true);
        secure.startHandshake();
        requireHost(secure, memberHosts.get());
        return secure;
    }

    /** Checks that the peer's certificate is for one of these hosts. */
    static void requireHost(SSLSocket secure, List<String> hosts) throws SSLException {
        List<String> names = CertificateSubjectNames.hosts(
                (X509Certificate) secure.getSession().getPeerCertificates()[0]);
        for (String host : hosts) {
            for (String name : names) {
                if (CertificateSubjectNames.matches(name, bare(host))) {
                    return;
                }
            }
        }
        throw new SSLException("certificate is for no host in cluster.members: names=" + names);
    }

    private static String bare(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
}
