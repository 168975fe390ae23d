package io.epona.cluster.net;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.ReceiveDestinationTransport;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.media.UdpChannelTransport;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.shaded.io.aeron.cluster.client.AeronCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the UDP sockets of Aeron's driver in one selector, so that its thread can block instead of polling, and
 * passes their datagrams through {@link ClusterDatagramCipher}. Confined to that thread, except for {@link #wake}.
 */
public final class AeronUdpSocketSelector implements PortManager, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(AeronUdpSocketSelector.class);
    private static final int MAX_RETRANSMIT_LENGTH = 128 * 1024;
    private static final long MAX_QUIET_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Selector selector = Selector.open();
    private final InetAddress bindAddress;
    private final ClusterUdpSourcePorts sourcePorts;
    private final ToIntFunction<String> memberAt;
    private final MemberDnsCache dnsCache;
    private final NanoClock clock;
    private final MemberEndpoints own;
    private final IdleUdpPorts idlePorts;
    private final FailoverPortProber failoverPorts;
    private final UdpSendErrors sendErrors;
    private final boolean hasOffload;
    private final UdpBatchSender batches;
    private final Set<Integer> takenPorts = new HashSet<>();

    /** The open sending sockets by the {@code HOST:PORT} to which they send. */
    private final Map<String, Outbound> outbound = new HashMap<>();

    /** Null without TLS. */
    private final ClusterDatagramCipher cipher;

    private int nextPort;
    private boolean hasLiveLog;
    private volatile boolean isWoken;

    /** Spares the system call for a socket that the selector has not reported. */
    private static final class Readiness {
        private boolean isReadable;
    }

    /**
     * Opens the selector.
     *
     * @param bindAddress replaces the address that Aeron resolves for this node's member name
     * @param cipher null for none
     * @param memberAt the number of the member with a {@code HOST:PORT}, or {@link ClusterDatagramCipher#ANY_RECEIVER}
     */
    public AeronUdpSocketSelector(
            MemberEndpoints own,
            InetAddress bindAddress,
            ClusterUdpSourcePorts sourcePorts,
            ClusterDatagramCipher cipher,
            ToIntFunction<String> memberAt,
            MemberDnsCache dnsCache,
            NanoClock clock)
            throws IOException {
        this.bindAddress = bindAddress;
        this.sourcePorts = sourcePorts;
        this.cipher = cipher;
        this.memberAt = memberAt;
        this.dnsCache = dnsCache;
        this.clock = clock;
        this.own = own;
        idlePorts = new IdleUdpPorts(bindAddress, own.port());
        failoverPorts = new FailoverPortProber(this, clock);
        sendErrors = new UdpSendErrors(clock);
        Optional<String> obstacle = UdpOffload.obstacle();
        obstacle.ifPresent(cause -> LOGGER.info("datagrams are sent singly, and not in batches: cause={}", cause));
        hasOffload = obstacle.isEmpty();
        batches = new UdpBatchSender(sendErrors, hasOffload);
    }

    /** Makes a driver use these sockets. */
    public MediaDriver.Context install(MediaDriver.Context driver) throws IOException {
        SocketBuffers buffers = SocketBuffers.granted();
        return driver.socketRcvbufLength(buffers.receiveLength())
                .socketSndbufLength(buffers.sendLength())
                .initialWindowLength(buffers.window())
                .sendChannelEndpointSupplier((channel, status, context) -> channel.isManualControlMode()
                        ? new LogOutbound(channel, status, context)
                        : new Outbound(channel, status, context))
                .receiveChannelEndpointSupplier(Inbound::new)
                .senderPortManager(this)
                .receiverPortManager(this);
    }

    /** The caller of the driver tells it where the duty cycles end. */
    public UdpBatchSender batches() {
        return batches;
    }

    /** Notes which sockets are readable, and waits for one unless the timeout is 0. */
    public void await(long timeoutMs) {
        try {
            // selectNow consumes a wakeup of the selector, hence the flag.
            if (timeoutMs == 0 || isWoken) {
                selector.selectNow(AeronUdpSocketSelector::onReadable);
            } else {
                selector.select(AeronUdpSocketSelector::onReadable, timeoutMs);
            }
            if (timeoutMs > 0) {
                isWoken = false;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the current or the next wait. Any thread. */
    public void wake() {
        isWoken = true;
        selector.wakeup();
    }

    /**
     * Sends a {@link UdpReachabilityProbe} from Aeron's socket for a {@code HOST:PORT}, so that it meets the same
     * firewall rules.
     */
    public void probe(String endpoint, int length) {
        Outbound socket = outbound.get(endpoint);
        if (socket != null) {
            socket.probe(length);
        }
    }

    /**
     * Probes a peer's {@link MemberEndpoints#failoverPorts} as they are due, at the address that Aeron has resolved.
     */
    public void probeFailoverPorts(MemberEndpoints peer, int length) {
        Outbound socket = outbound.get(peer.consensus());
        if (socket != null && socket.host() != null) {
            failoverPorts.probe(peer, socket.host(), length);
        }
    }

    /** Echoes the probes on the ports that Aeron does not hold, and reads the echoes of {@link #probeFailoverPorts}. */
    public void pollFailoverPorts() {
        idlePorts.poll();
        failoverPorts.poll();
    }

    /** The time since which each of a peer's failover ports has echoed; empty if one never has. */
    public OptionalLong failoverEchoNs(MemberEndpoints peer) {
        return failoverPorts.echoNs(peer);
    }

    /** Forgets the failover ports of all other machines. */
    public void retainPeers(Collection<MemberEndpoints> peers) {
        failoverPorts.retain(peers);
    }

    /** Whether a frame or heartbeat of the leader's log has arrived since Aeron last opened the log port. */
    public boolean hasLiveLog() {
        return hasLiveLog;
    }

    /** When the last echo of a {@link #probe} arrived. */
    public OptionalLong echoNs(String endpoint) {
        Outbound socket = outbound.get(endpoint);
        return socket == null ? OptionalLong.empty() : socket.echoNs;
    }

    /** See {@link UdpSendErrors#describe}. */
    public String sendErrors() {
        return sendErrors.describe();
    }

    private static void onReadable(SelectionKey key) {
        ((Readiness) key.attachment()).isReadable = true;
    }

    private void register(UdpChannelTransport transport, Readiness readiness) {
        try {
            transport.receiveDatagramChannel().register(selector, SelectionKey.OP_READ, readiness);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Not on the consensus port, whose messages are few, and whose probes have no boundary that could be found. */
    private void joinDatagrams(UdpChannelTransport transport) {
        try {
            if (hasOffload && transport.udpChannel().remoteData().getPort() != own.consensusPort()) {
                UdpOffload.UDP_GRO.set(transport.receiveDatagramChannel(), 1);
            }
        } catch (IOException _) {
            // Linux before 5.0 lacks the option, and delivers the same datagrams singly.
        }
    }

    @Override
    public InetSocketAddress getManagedPort(UdpChannel channel, InetSocketAddress wanted) throws BindException {
        idlePorts.onTaken(wanted.getPort());
        // A closed socket keeps its port until the selector has dropped its key.
        await(0);
        // Aeron asks for the address of the member name for the five ports, and for the sockets that send votes. Peers
        // never learn the replacement, because Aeron tells them its channels by name.
        InetAddress address = wanted.getAddress().isAnyLocalAddress() ? wanted.getAddress() : bindAddress;
        if (wanted.getPort() != 0 || sourcePorts.first() == 0) {
            return new InetSocketAddress(address, wanted.getPort());
        }
        int count = sourcePorts.last() - sourcePorts.first() + 1;
        for (int attempt = 0; attempt < count; attempt++) {
            nextPort = (nextPort + 1) % count;
            if (takenPorts.add(sourcePorts.first() + nextPort)) {
                return new InetSocketAddress(address, sourcePorts.first() + nextPort);
            }
        }
        throw new BindException("all of cluster.sourcePorts are in use");
    }

    @Override
    public void freeManagedPort(InetSocketAddress address) {
        if (address != null) {
            takenPorts.remove(address.getPort());
            idlePorts.onReleased(address.getPort());
        }
    }

    private ByteBuffer seal(ByteBuffer plain, int receiver) {
        return cipher == null ? plain : cipher.seal(plain, receiver);
    }

    private int open(UnsafeBuffer datagram, int length) {
        return cipher == null ? length : cipher.open(datagram, length);
    }

    @Override
    public void close() throws IOException {
        idlePorts.close();
        failoverPorts.close();
        selector.close();
    }

    /**
     * Sends data, and receives status messages and requests to retransmit. Whatever goes wrong on the way to a peer is
     * packet loss for that peer alone. So the socket is never connected: without a route that would fail, and an ICMP
     * error would fail a later call.
     */
    private class Outbound extends SendChannelEndpoint {
        private final Readiness readiness = new Readiness();
        private final String endpoint;
        private final int receiver;
        private OptionalLong echoNs = OptionalLong.empty();
        private long quietUntilNs = clock.nanoTime();

        Outbound(UdpChannel channel, AtomicCounter status, MediaDriver.Context driver) {
            super(channel, status, driver);
            endpoint = channel.channelUri().get(CommonContext.ENDPOINT_PARAM_NAME, "");
            receiver = memberAt.applyAsInt(endpoint);
        }

        @Override
        public void openDatagramChannel(AtomicCounter status) {
            InetSocketAddress peer = connectAddress;
            connectAddress = null;
            super.openDatagramChannel(status);
            connectAddress = peer;
            register(this, readiness);
            outbound.put(endpoint, this);
        }

        @Override
        public void updateEndpoint(InetSocketAddress address, AtomicCounter status) {
            connectAddress = address;
        }

        @Override
        public void close() {
            outbound.remove(endpoint, this);
            batches.flush();
            super.close();
        }

        /** Null while the name is not resolved. */
        InetAddress host() {
            return connectAddress == null ? null : connectAddress.getAddress();
        }

        /** Aeron follows a name only while its old address is silent, but another node may have taken that over. */
        @Override
        public void checkForReResolution(long nowNs, DriverConductorProxy conductor) {
            super.checkForReResolution(nowNs, conductor);
            forEachDestination((name, address) ->
                    dnsCache.changedAddress(name, address).ifPresent(changed -> resolutionChange(name, changed)));
        }

        void forEachDestination(BiConsumer<String, InetSocketAddress> action) {
            action.accept(endpoint, connectAddress);
        }

        void probe(int length) {
            transmit(UdpReachabilityProbe.probe(length), connectAddress);
        }

        @Override
        public InetSocketAddress receive(ByteBuffer buffer) {
            InetSocketAddress from = readiness.isReadable ? super.receive(buffer) : null;
            readiness.isReadable = from != null;
            if (connectAddress != null && !connectAddress.equals(from)) {
                return null;
            } else if (from != null && UdpReachabilityProbe.isEcho(buffer)) {
                echoNs = OptionalLong.of(clock.nanoTime());
                return null;
            }
            return from;
        }

        @Override
        public boolean isValidFrame(UnsafeBuffer buffer, int length) {
            return super.isValidFrame(buffer, open(buffer, length));
        }

        /**
         * A receiver repeats its request every 2 ms until the gap is filled. If each repetition were answered with all
         * of a large gap, they would queue up faster than that. So a retransmission is short, and takes at most half of
         * the time.
         */
        @Override
        public void onNakMessage(NakFlyweight request, UnsafeBuffer buffer, int length, InetSocketAddress from) {
            long startNs = clock.nanoTime();
            if (startNs - quietUntilNs >= 0) {
                request.length(Math.min(request.length(), MAX_RETRANSMIT_LENGTH));
                super.onNakMessage(request, buffer, length, from);
                long endNs = clock.nanoTime();
                quietUntilNs = endNs + Math.min(endNs - startNs, MAX_QUIET_NS);
            }
        }

        @Override
        public int send(ByteBuffer buffer) {
            return send(buffer, connectAddress);
        }

        @Override
        public int send(ByteBuffer buffer, InetSocketAddress to) {
            int length = buffer.remaining();
            return transmit(seal(buffer, receiver), to) > 0 ? length : 0;
        }

        /** Returns 0 only if the socket's buffer is full. Aeron then offers the datagram again, and nothing else. */
        final int transmit(ByteBuffer datagram, InetSocketAddress to) {
            int length = datagram.remaining();
            return batches.send(sendDatagramChannel, datagram, to) ? length : 0;
        }
    }

    /** The socket of the leader's log, which alone has several destinations. */
    private final class LogOutbound extends Outbound {
        private final LogFanOut fanOut =
                new LogFanOut(plain -> seal(plain, ClusterDatagramCipher.ANY_RECEIVER), this::transmit, clock);

        LogOutbound(UdpChannel channel, AtomicCounter status, MediaDriver.Context driver) {
            super(channel, status, driver);
        }

        @Override
        public int send(ByteBuffer buffer) {
            return fanOut.send(buffer) ? buffer.remaining() : 0;
        }

        /** The driver calls this in every idle duty cycle. */
        @Override
        public InetSocketAddress receive(ByteBuffer buffer) {
            fanOut.repeatSetup();
            return super.receive(buffer);
        }

        @Override
        public void onStatusMessage(
                StatusMessageFlyweight status,
                UnsafeBuffer buffer,
                int length,
                InetSocketAddress from,
                DriverConductorProxy conductor) {
            super.onStatusMessage(status, buffer, length, from, conductor);
            fanOut.onStatus(status, from);
        }

        @Override
        public void onNakMessage(NakFlyweight request, UnsafeBuffer buffer, int length, InetSocketAddress from) {
            fanOut.restrictTo(from);
            try {
                super.onNakMessage(request, buffer, length, from);
            } finally {
                fanOut.restrictTo(null);
            }
        }

        @Override
        public void registerForSend(NetworkPublication stream) {
            super.registerForSend(stream);
            fanOut.onOpened(stream);
        }

        @Override
        public void unregisterForSend(NetworkPublication stream) {
            super.unregisterForSend(stream);
            fanOut.onClosed(stream);
        }

        @Override
        public void addDestination(ChannelUri uri, InetSocketAddress address, long registrationId) {
            super.addDestination(uri, address, registrationId);
            fanOut.add(uri.get(CommonContext.ENDPOINT_PARAM_NAME), address, registrationId);
        }

        @Override
        public void removeDestination(ChannelUri uri, InetSocketAddress address) {
            super.removeDestination(uri, address);
            fanOut.remove(address);
        }

        @Override
        public void removeDestination(long registrationId) {
            super.removeDestination(registrationId);
            fanOut.remove(registrationId);
        }

        @Override
        void forEachDestination(BiConsumer<String, InetSocketAddress> action) {
            fanOut.forEachFollower(action);
        }

        @Override
        public void resolutionChange(String name, InetSocketAddress address) {
            super.resolutionChange(name, address);
            fanOut.onResolved(name, address);
        }
    }

    /** Receives data, and sends status messages and requests to retransmit. */
    private final class Inbound extends ReceiveChannelEndpoint {
        private final Readiness readiness = new Readiness();

        private final UnsafeBuffer piece = new UnsafeBuffer();
        private final DataHeaderFlyweight data = new DataHeaderFlyweight();
        private final SetupFlyweight setup = new SetupFlyweight();
        private final RttMeasurementFlyweight roundTrip = new RttMeasurementFlyweight();

        /** The frame type that {@link #isValidFrame} has overwritten. */
        private int firstType;

        private int logPortIndex = -1;

        Inbound(UdpChannel channel, DataPacketDispatcher dispatcher, AtomicCounter status, MediaDriver.Context driver) {
            super(channel, dispatcher, status, driver);
        }

        @Override
        public void openDatagramChannel(AtomicCounter status) {
            super.openDatagramChannel(status);
            register(this, readiness);
            joinDatagrams(this);
        }

        /** A follower's log arrives through these. Their class is final, so {@link #receive} does not see them. */
        @Override
        public int addDestination(ReceiveDestinationTransport transport) {
            register(transport, readiness);
            joinDatagrams(transport);
            int index = super.addDestination(transport);
            if (transport.udpChannel().remoteData().getPort() == own.logPort()) {
                logPortIndex = index;
                hasLiveLog = false;
            } else if (index == logPortIndex) {
                logPortIndex = -1;
            }
            return index;
        }

        @Override
        public InetSocketAddress receive(ByteBuffer buffer) {
            InetSocketAddress from = readiness.isReadable ? super.receive(buffer) : null;
            readiness.isReadable = from != null;
            return from;
        }

        /**
         * Sees the result of every read first, also those of destinations. Aeron names the source and the destination
         * only for a type of frame that it knows, so this passes each off as one for {@link #onRttMeasurement}.
         */
        @Override
        public boolean isValidFrame(UnsafeBuffer buffer, int length) {
            firstType = FrameDescriptor.frameType(buffer, 0);
            FrameDescriptor.frameType(buffer, 0, HeaderFlyweight.HDR_TYPE_RTTM);
            return true;
        }

        @Override
        public void onRttMeasurement(
                RttMeasurementFlyweight header, UnsafeBuffer buffer, int length, InetSocketAddress from, int index) {
            FrameDescriptor.frameType(buffer, 0, firstType);
            if (UdpReachabilityProbe.isProbe(buffer.byteBuffer())) {
                UdpChannelTransport transport = hasDestinationControl() ? destination(index) : this;
                UdpReachabilityProbe.sendEcho(transport.receiveDatagramChannel(), from);
                return;
            }
            int offset = 0;
            while (offset < length) {
                piece.wrap(buffer, offset, buffer.capacity() - offset);
                int pieceLength = JoinedDatagrams.firstLength(piece, length - offset);
                int plainLength = open(piece, pieceLength);
                if (super.isValidFrame(piece, plainLength)) {
                    dispatch(plainLength, from, index);
                }
                offset += pieceLength;
            }
        }

        private void dispatch(int length, InetSocketAddress from, int index) {
            switch (FrameDescriptor.frameType(piece, 0)) {
                case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD -> {
                    hasLiveLog |= index == logPortIndex;
                    data.wrap(piece);
                    onDataPacket(data, piece, length, from, index);
                }
                case HeaderFlyweight.HDR_TYPE_SETUP -> {
                    setup.wrap(piece);
                    // The consensus module insists on a UDP ingress, but only this node may propose, through IPC.
                    if (setup.streamId() != AeronCluster.Configuration.INGRESS_STREAM_ID_DEFAULT) {
                        onSetupMessage(setup, piece, length, from, index);
                    }
                }
                case HeaderFlyweight.HDR_TYPE_RTTM -> {
                    roundTrip.wrap(piece);
                    super.onRttMeasurement(roundTrip, piece, length, from, index);
                }
                default -> {
                    // Aeron ignores other types as well.
                }
            }
        }

        @Override
        protected void send(ByteBuffer buffer, int length, ImageConnection[] connections) {
            ByteBuffer datagram = seal(buffer, ClusterDatagramCipher.ANY_RECEIVER);
            super.send(datagram, datagram.remaining(), connections);
        }

        @Override
        protected void send(ByteBuffer buffer, int length, int index, InetSocketAddress to) {
            ByteBuffer datagram = seal(buffer, ClusterDatagramCipher.ANY_RECEIVER);
            super.send(datagram, datagram.remaining(), index, to);
        }
    }
}
