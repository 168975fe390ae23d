package io.epona.system.simulation.world;

import io.epona.broker.SimulatedGatewayHost;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;

/** The real gateways of a {@link SimulatedBroker}, on simulated event loops and sockets. */
public final class SimulatedGateways implements GatewayPlatform {
    private final VirtualScheduler scheduler;
    private final SimulatedNetwork network;
    private final Map<String, Integer> ports;
    private final long heapBudget;
    private final int messageSize;
    private final RandomGenerator random;
    /** By the client's address. */
    private final Map<String, AcceptedSocket> accepted = new HashMap<>();

    private SimulatedProcess process;
    private List<SimulatedEventLoop> loops;
    private SimulatedGatewayHost host;
    private boolean isStopping;
    private boolean detachesOnAckTimeout;
    private UnaryOperator<FrameLink> coreLinkWrapper = UnaryOperator.identity();

    /**
     * @param ports of the first node, by protocol; the second has the next
     * @param heapBudget of the broker, from which the gateways get their shares
     */
    public SimulatedGateways(
            VirtualScheduler scheduler,
            SimulatedNetwork network,
            Map<String, Integer> ports,
            long heapBudget,
            int messageSize) {
        this.scheduler = scheduler;
        this.network = network;
        this.ports = ports;
        this.heapBudget = heapBudget;
        this.messageSize = messageSize;
        this.random = new SplittableRandom(scheduler.random().nextLong());
    }

    /** Sets {@code amqp.detachOnAckTimeout} for the broker's next start. */
    public void setDetachOnAckTimeout(boolean detaches) {
        detachesOnAckTimeout = detaches;
    }

    /** Replaces the core's end of each later link to a gateway. */
    public void wrapCoreLinks(UnaryOperator<FrameLink> wrapper) {
        coreLinkWrapper = wrapper;
    }

    void start(SimulatedProcess started, int node, Transports.Endpoint core, Supplier<Users> users) {
        process = started;
        isStopping = false;
        loops = new ArrayList<>();
        List<FrameLink> links = new ArrayList<>();
        Transports.Endpoint watched = new Transports.Endpoint(
                core.loop(),
                link -> {
                    links.add(link);
                    return new WatchedLink(started, link, core.listeners().apply(coreLinkWrapper.apply(link)));
                },
                core.budgets());
        host = new SimulatedGatewayHost(this, watched, users, heapBudget, messageSize, ports.size());
        ports.forEach((protocol, port) -> host.start(protocol, port + node, detachesOnAckTimeout));
        freeAtDiscard((SimulatedEventLoop) core.loop(), links, loops, host);
    }

    /** Closes the links and gateways of a killed process when the trial ends, which frees their pooled buffers. */
    private static void freeAtDiscard(
            SimulatedEventLoop core, List<FrameLink> links, List<SimulatedEventLoop> loops, SimulatedGatewayHost host) {
        core.beforeDiscard(() -> {
            loops.forEach(SimulatedEventLoop::runTasksAtOnce);
            host.close();
            links.forEach(FrameLink::close);
        });
    }

    /** Shuts down gracefully, in the order of a real broker. */
    void stopAfter(Runnable stopCore) {
        isStopping = true;
        host.closePorts();
        stopCore.run();
        loops.forEach(SimulatedEventLoop::runTasksAtOnce);
        host.close();
    }

    /** This side of a socket that is connected to one of the gateways. */
    public AcceptedSocket sideOf(SimulatedSocket socket) {
        return accepted.get(nameOf(socket));
    }

    private static String nameOf(SimulatedSocket socket) {
        return socket.clientAddress().getHostString() + ":"
                + socket.clientAddress().getPort();
    }

    @Override
    public EventLoopGroup newLoop(String threadName) {
        SimulatedEventLoop loop = new SimulatedEventLoop(process, () -> {});
        loops.add(loop);
        return loop;
    }

    @Override
    public ExecutorService newWorker(String threadName) {
        return newLoop(threadName);
    }

    /** The port closes with the process, so a channel without a peer stands in for the server socket. */
    @Override
    public ChannelFuture listen(InetSocketAddress address, EventLoop loop, ChannelInitializer<Channel> sockets) {
        network.listen(address.getPort(), (SimulatedEventLoop) loop, (channel, socket) -> {
            AcceptedSocket side = new AcceptedSocket(socket);
            accepted.put(nameOf(socket), side);
            channel.tap(side::onWrite);
            Transports.initialize(channel, sockets);
        });
        SimulatedStream unconnected = new SimulatedStream(scheduler, null);
        unconnected.breakOff();
        Channel server = new SimulatedChannel((SimulatedEventLoop) loop, address, null, unconnected, unconnected);
        loop.register(server);
        return server.newSucceededFuture();
    }

    @Override
    public InstantSource clock() {
        return () -> Instant.ofEpochMilli(scheduler.nowMs());
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    /** Notes when the core opens and closes its connection for a gateway's client. */
    private final class WatchedLink implements FrameListener {
        private final SimulatedProcess broker;
        private final AcceptedSocket side;
        private final FrameListener core;

        WatchedLink(SimulatedProcess broker, FrameLink link, FrameListener core) {
            this.broker = broker;
            this.side = accepted.get(link.remoteAddress());
            this.core = core;
            side.onLinked();
        }

        @Override
        public void onFrame(DirectBuffer buffer, int offset, int length) {
            if (broker.isAlive()) {
                core.onFrame(buffer, offset, length);
            }
        }

        @Override
        public void onFramesEnd() {
            side.onHandover();
            core.onFramesEnd();
        }

        @Override
        public void onMalformed(ErrorCode code, String reason) {
            core.onMalformed(code, reason);
        }

        @Override
        public void onWritabilityChanged() {
            core.onWritabilityChanged();
        }

        @Override
        public void onClosed() {
            core.onClosed();
            if (!isStopping) {
                side.onUnlinked(scheduler.nowMs());
            }
        }
    }
}
