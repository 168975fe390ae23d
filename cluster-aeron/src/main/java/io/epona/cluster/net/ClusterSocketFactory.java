package io.epona.cluster.net;

import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import io.epona.protocol.transport.LocalAddresses;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a node's sockets, with or without encryption as configured. Thread-safe. */
public final class ClusterSocketFactory {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterSocketFactory.class);
    private static final int CONNECT_TIMEOUT_MS = 500;
    private static final long ADDRESS_RETRY_MS = 500;

    /** The first handshake of a JVM is slow. */
    private static final int HANDSHAKE_TIMEOUT_MS = 3_000;

    private final NodeSettings settings;
    private final MemberDnsCache dnsCache;
    private final ClusterIdentity identity;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** Both null without certificates. */
    private final InterNodeTls tls;

    private final ClusterDatagramCipher cipher;

    /** Null until it is decided. It then stays, so that all sockets of a node have the same address. */
    private volatile InetAddress bindAddress;

    private volatile boolean hasWaited;

    /** @throws IllegalArgumentException if a certificate file cannot be used */
    public ClusterSocketFactory(NodeSettings settings) {
        this.settings = settings;
        dnsCache = new MemberDnsCache(settings.names());
        identity = new ClusterIdentity(settings);
        TlsFiles files = settings.tls();
        try {
            tls = files == null ? null : new InterNodeTls(files, settings.own().host(), this::knownHosts);
        } catch (TlsException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        cipher = files == null ? null : new ClusterDatagramCipher(settings.node(), isTlsRequired());
    }

    private List<String> knownHosts() {
        Membership current = settings.membership().current();
        return Stream.concat(current.addresses().map(MemberEndpoints::host), current.formerHosts().stream())
                .toList();
    }

    /** Rejects a former member, also on a connection from before it has left. */
    public void requireMember(SSLSocket caller) throws SSLException {
        Membership current = settings.membership().current();
        if (!current.formerHosts().isEmpty()) {
            InterNodeTls.requireHost(
                    caller, current.addresses().map(MemberEndpoints::host).toList());
        }
    }

    /** See {@link InterNodeTls#reloadError}. */
    public String reloadError() {
        return tls == null ? "" : tls.reloadError();
    }

    public boolean isTlsRequired() {
        return settings.isTlsRequired();
    }

    public Optional<ClusterDatagramCipher> protection() {
        return Optional.ofNullable(cipher);
    }

    /** The length of the datagram that carries such a frame. */
    public int datagramLength(int frameLength) {
        return frameLength + (tls == null ? 0 : ClusterDatagramCipher.OVERHEAD);
    }

    public ClusterIdentity identity() {
        return identity;
    }

    /**
     * Forgets the address of a member's name, at which another node has responded. That node then gets no datagrams.
     * The address stays if further members have the same host, since they may still be there.
     */
    public void voidAddress(MemberEndpoints member) {
        if (settings.membership()
                        .current()
                        .addresses()
                        .distinct()
                        .filter(other -> other.host().equals(member.host()))
                        .count()
                == 1) {
            dnsCache.forget(member.host());
        }
    }

    public MemberDnsCache dnsCache() {
        return dnsCache;
    }

    public AeronUdpSocketSelector openSockets(NanoClock clock) throws IOException {
        return new AeronUdpSocketSelector(
                settings.own(),
                awaitBindAddress(),
                ClusterUdpSourcePorts.parse(settings.sourcePorts()),
                cipher,
                this::memberAt,
                dnsCache,
                clock);
    }

    /** Aeron cannot start until the caller has closed them. */
    public UdpEchoPorts openEchoPorts() throws IOException {
        return new UdpEchoPorts(settings, awaitBindAddress(), datagramLength(settings.mtu()));
    }

    private int memberAt(String endpoint) {
        List<MemberEndpoints> members = settings.members();
        return IntStream.range(0, members.size())
                .filter(node -> members.get(node).hasEndpoint(endpoint))
                .findFirst()
                .orElse(ClusterDatagramCipher.ANY_RECEIVER);
    }

    /**
     * Returns the address of this node's ports. The first call blocks until the node's name resolves and the machine
     * has that address, since either may be late after a boot.
     *
     * @throws IOException after {@link #stopWaiting}, or an interrupt
     */
    public InetAddress awaitBindAddress() throws IOException {
        ChangedConditionLogger waiting = new ChangedConditionLogger();
        while (bindAddress == null) {
            NodeBinding binding = NodeBinding.of(
                    settings.bindAddress(), settings.own(), settings.members(), isTlsRequired(), settings.names());
            NodeBinding.Outcome outcome = binding.outcome();
            if (outcome == NodeBinding.Outcome.WIDENED) {
                LOGGER.info("node listens on all addresses, since {}: {}", outcome.cause(), binding.values());
            } else if (!outcome.remedy().isEmpty() && waiting.isDue(outcome + binding.values())) {
                String action = outcome.canListen() ? "is isolated" : "waits";
                LOGGER.warn("node {}, since {}; {}: {}", action, outcome.cause(), outcome.remedy(), binding.values());
            }
            if (outcome.canListen()) {
                bindAddress = binding.address();
            } else {
                pause();
            }
        }
        return bindAddress;
    }

    /**
     * Blocks while this node's name leads to another machine on which a node runs, as when this machine is a clone of
     * that one. Behind NAT the name leads back here, where nothing responds yet.
     *
     * @param responds whether a node responds at an address; may block
     * @throws IOException after {@link #stopWaiting}, or an interrupt
     */
    public void awaitOwnName(Predicate<MemberEndpoints> responds) throws IOException {
        MemberEndpoints own = settings.own();
        ChangedConditionLogger waiting = new ChangedConditionLogger();
        while (!awaitBindAddress().isLoopbackAddress()
                && !LocalAddresses.canBind(dnsCache.refresh(own.host()))
                && responds.test(own)) {
            if (waiting.isDue(own.text())) {
                LOGGER.warn(
                        "node waits, since its member name leads to a node on another machine; if this machine is a"
                                + " clone, give it other cluster.members: member={}",
                        own.text());
            }
            pause();
        }
    }

    /** Whether the node has had to wait for its name or its address. */
    public boolean hasWaited() {
        return hasWaited;
    }

    private void pause() throws IOException {
        hasWaited = true;
        try {
            if (stopped.await(ADDRESS_RETRY_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException("node was stopped");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("node was interrupted while it waited for its address");
        }
    }

    /** Makes {@link #awaitBindAddress} fail instead of waiting, now and later. */
    public void stopWaiting() {
        stopped.countDown();
    }

    /** Opens this node's TCP port. */
    public ServerSocket listen() throws IOException {
        MemberEndpoints own = settings.own();
        InetAddress host = awaitBindAddress();
        ServerSocket server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(host, own.port()));
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    "cannot listen for other nodes, does this one run already? host=" + own.host() + " port="
                            + own.port() + " cause=" + e.getMessage(),
                    e);
        }
        return server;
    }

    /** Connects to a member's TCP port; the result is an {@code SSLSocket} if the member is authenticated. */
    public Socket connect(MemberEndpoints member) throws IOException {
        InetAddress address = dnsCache.refresh(member.host());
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

    public static Socket connect(InetAddress address, int port) throws IOException {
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
    public Socket secure(Socket caller) throws IOException {
        if (tls == null) {
            throw new SSLException("it speaks TLS, and this node has no cluster.tls.certificate");
        }
        return tls.accept(caller);
    }
}
