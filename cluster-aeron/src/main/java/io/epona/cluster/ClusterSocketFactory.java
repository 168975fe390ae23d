package io.epona.cluster;

import io.epona.cluster.net.AeronUdpSocketSelector;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterUdpSourcePorts;
import io.epona.cluster.net.InterNodeTls;
import io.epona.cluster.net.MemberDnsCache;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;

/** Opens a node's sockets, with or without encryption as configured. Thread-safe. */
final class ClusterSocketFactory {
    private static final int CONNECT_TIMEOUT_MS = 500;

    /** The first handshake of a JVM is slow. */
    private static final int HANDSHAKE_TIMEOUT_MS = 3_000;

    private final ClusterSettings settings;
    private final MemberDnsCache addresses = new MemberDnsCache();

    /** Both null without certificates. */
    private final InterNodeTls tls;

    private final ClusterDatagramCipher protection;

    /** @throws IllegalArgumentException if a certificate file cannot be used */
    ClusterSocketFactory(ClusterSettings settings) {
        this.settings = settings;
        TlsFiles files = settings.network().tls();
        try {
            tls = files == null
                    ? null
                    : new InterNodeTls(
                            files,
                            settings.own().host(),
                            settings.members().stream().map(ClusterMember::host).toList());
        } catch (TlsException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        protection = files == null ? null : new ClusterDatagramCipher(settings.node(), isTlsRequired());
    }

    /** See {@link InterNodeTls#reloadError}. */
    String reloadError() {
        return tls == null ? "" : tls.reloadError();
    }

    boolean isTlsRequired() {
        return tls != null && settings.network().isTlsRequired();
    }

    Optional<ClusterDatagramCipher> protection() {
        return Optional.ofNullable(protection);
    }

    MemberDnsCache addresses() {
        return addresses;
    }

    AeronUdpSocketSelector openSockets() throws IOException {
        return new AeronUdpSocketSelector(
                ClusterUdpSourcePorts.parse(settings.network().sourcePorts()), protection, this::memberAt);
    }

    private int memberAt(String endpoint) {
        return IntStream.range(0, settings.members().size())
                .filter(node -> settings.members().get(node).hasEndpoint(endpoint))
                .findFirst()
                .orElse(ClusterDatagramCipher.ANY_RECEIVER);
    }

    /** Connects to a member's TCP port; the result is an {@link SSLSocket} if the member is authenticated. */
    Socket connect(ClusterMember member) throws IOException {
        InetAddress address = addresses.refresh(member.host());
        Socket socket = connect(address, member.port());
        if (tls == null) {
            return socket;
        }
        try {
            socket.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
            return tls.connect(socket, member.host());
        } catch (IOException e) {
            socket.close();
            if (isTlsRequired() || e instanceof SocketTimeoutException) {
                throw e;
            }
            return connect(address, member.port());
        }
    }

    static Socket connect(InetAddress address, int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Completes the TLS handshake of a caller whose first byte has been read. */
    Socket secure(Socket caller) throws IOException {
        if (tls == null) {
            throw new SSLException("it speaks TLS, and this node has no cluster.tls.certificate");
        }
        return tls.accept(caller);
    }
}
