package io.epona.cluster.simulation;

import io.epona.cluster.net.UdpOffload;
import io.epona.cluster.simulation.SimulatedNetwork.Offload;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;

/** A non-blocking UDP socket on a {@link SimulatedNetwork}. Has only the calls that Aeron and Epona use. */
final class SimulatedSocket extends DatagramChannel {
    private static final int MAX_PAYLOAD = 65_507;
    private static final int MAX_SEGMENTS = 64;

    final SimulatedHost host;

    private final Queue<SimulatedNetwork.Datagram> received = new ArrayDeque<>();
    private int receivedLength;
    private int segmentLength;
    private boolean isJoining;
    private InetSocketAddress local;
    private InetSocketAddress remote;

    SimulatedSocket(SelectorProvider provider, SimulatedHost host) {
        super(provider);
        this.host = host;
    }

    void deliver(SimulatedNetwork.Datagram datagram) {
        if (!host.isDead() && host.network.fitsBuffer(host.node, receivedLength + datagram.content().length)) {
            received.add(datagram);
            receivedLength += datagram.content().length;
            host.onArrival();
        }
    }

    boolean isReadable() {
        return !received.isEmpty();
    }

    @Override
    public SocketAddress receive(ByteBuffer buffer) {
        SimulatedNetwork.Datagram datagram = received.poll();
        if (datagram == null) {
            return null;
        }
        int length = datagram.content().length;
        int total = read(datagram, buffer);
        // As in Linux, the datagrams have one source and one length, except that the last may be shorter.
        while (isJoining
                && total % length == 0
                && total / length < MAX_SEGMENTS
                && !received.isEmpty()
                && received.peek().source().equals(datagram.source())
                && received.peek().content().length <= Math.min(length, MAX_PAYLOAD - total)) {
            total += read(received.remove(), buffer);
            host.network.onJoined();
        }
        return datagram.source();
    }

    private int read(SimulatedNetwork.Datagram datagram, ByteBuffer buffer) {
        receivedLength -= datagram.content().length;
        buffer.put(datagram.content(), 0, Math.min(buffer.remaining(), datagram.content().length));
        return datagram.content().length;
    }

    /** The datagrams of a batch arrive together, but each meets the link's faults on its own. */
    @Override
    public int send(ByteBuffer buffer, SocketAddress target) throws IOException {
        host.network.requireIpVersion(((InetSocketAddress) target).getPort());
        int total = buffer.remaining();
        int length = segmentLength == 0 ? total : segmentLength;
        assert total <= MAX_PAYLOAD && total <= MAX_SEGMENTS * length : "batch is too long: " + total;
        if (total > length) {
            if (host.network.offload(host.node) == Offload.REFUSED) {
                throw new IOException("Input/output error");
            }
            host.network.onBatchSent();
        }
        long arrivalNs = host.network.drawArrivalNs();
        for (int offset = 0; offset < total && !host.isDead(); offset += length) {
            byte[] content = new byte[Math.min(length, total - offset)];
            buffer.get(buffer.position() + offset, content);
            host.network.send(host.node, local, (InetSocketAddress) target, content, arrivalNs);
        }
        buffer.position(buffer.limit());
        return total;
    }

    @Override
    public int write(ByteBuffer buffer) throws IOException {
        return send(buffer, remote);
    }

    @Override
    public DatagramChannel bind(SocketAddress address) throws IOException {
        local = host.network.bind(this, ((InetSocketAddress) address).getPort());
        return this;
    }

    @Override
    protected void implCloseSelectableChannel() {
        if (local != null) {
            host.network.unbind(local);
        }
    }

    @Override
    public DatagramChannel connect(SocketAddress address) throws IOException {
        host.network.requireRoute(host.node, ((InetSocketAddress) address).getPort());
        remote = (InetSocketAddress) address;
        return this;
    }

    @Override
    public DatagramChannel disconnect() {
        remote = null;
        return this;
    }

    @Override
    public boolean isConnected() {
        return remote != null;
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return remote;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return local;
    }

    @Override
    public <T> DatagramChannel setOption(SocketOption<T> name, T value) {
        if (name == UdpOffload.UDP_SEGMENT) {
            segmentLength = (Integer) value;
        } else if (name == UdpOffload.UDP_GRO) {
            isJoining = value.equals(1);
        }
        return this;
    }

    /** Aeron asks only for the sizes of the buffers. */
    @Override
    public <T> T getOption(SocketOption<T> name) {
        return name.type().cast(host.network.bufferLength(host.node));
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return host.network.offload(host.node) == Offload.ABSENT ? Set.of() : Set.of(UdpOffload.values());
    }

    @Override
    protected void implConfigureBlocking(boolean isBlocking) {
        // It never blocks.
    }

    @Override
    public DatagramSocket socket() {
        throw unused();
    }

    @Override
    public int read(ByteBuffer buffer) {
        throw unused();
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) {
        throw unused();
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) {
        throw unused();
    }

    @Override
    public MembershipKey join(InetAddress group, NetworkInterface network) {
        throw unused();
    }

    @Override
    public MembershipKey join(InetAddress group, NetworkInterface network, InetAddress source) {
        throw unused();
    }

    private static IllegalStateException unused() {
        return new IllegalStateException("call is not simulated");
    }
}
