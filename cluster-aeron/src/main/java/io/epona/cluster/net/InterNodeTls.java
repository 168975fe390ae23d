package io.epona.cluster.net;

import io.epona.protocol.tls.CertificateSubjectNames;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Mutual TLS on the TCP port between nodes. Renewed certificate files count for the next connection. Thread-safe. */
public final class InterNodeTls {
    /** The first byte of a TLS connection. */
    public static final int HANDSHAKE = 0x16;

    private static final String[] VERSIONS = {"TLSv1.3"};

    private final SSLContext context;
    private final List<String> memberHosts;

    /** @throws TlsException if one of the files cannot be used */
    public InterNodeTls(TlsFiles files, List<String> memberHosts) throws TlsException {
        context = new ServerTls(files, ServerTls.ClientCertificates.REQUIRED).context();
        this.memberHosts = memberHosts;
    }

    /**
     * Checks a node's own certificate, since only the other nodes would notice that it is for another host.
     *
     * @throws IllegalArgumentException if it is
     */
    public static void requireCertificateFor(String host, TlsFiles files) throws TlsException {
        List<String> names = new ServerTls(files, ServerTls.ClientCertificates.REQUIRED).hosts();
        if (names.stream().noneMatch(name -> matches(name, bare(host)))) {
            throw new IllegalArgumentException(
                    "cluster.tls.certificate is not for this node's host in cluster.members: host=" + host + " names="
                            + names + " file=" + files.certificate());
        }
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
     * Completes the handshake with a caller whose first byte has been read. Its certificate must be for the host of a member,
     * since the same authority may issue certificates to applications.
     */
    public Socket accept(Socket socket) throws IOException {
        InputStream consumed = new ByteArrayInputStream(new byte[] {HANDSHAKE});
        SSLSocket secure = (SSLSocket) context.getSocketFactory().createSocket(socket, consumed, true);
        secure.setEnabledProtocols(VERSIONS);
        secure.setNeedClientAuth(true);
        secure.startHandshake();
        List<String> names = CertificateSubjectNames.hosts(
                (X509Certificate) secure.getSession().getPeerCertificates()[0]);
        for (String host : memberHosts) {
            for (String name : names) {
                if (matches(name, bare(host))) {
                    return secure;
                }
            }
        }
        throw new SSLException("certificate is for no host in cluster.members: names=" + names);
    }

    private static String bare(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private static boolean matches(String name, String host) {
        if (name.contains(":") && host.contains(":")) {
            // IPv6 addresses have several spellings. Literals are not looked up.
            return new InetSocketAddress(name, 0).equals(new InetSocketAddress(host, 0));
        }
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host) || dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot));
    }
}
