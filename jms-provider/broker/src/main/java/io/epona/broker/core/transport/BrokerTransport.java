package io.epona.broker.core.transport;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.settings.Budgets;
import io.epona.journal.DurabilityListener;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.gateway.GatewayUsage;
import io.epona.protocol.loop.LoopClock;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.SocketResourceBudgets;
import io.epona.protocol.transport.TlsAcceptor;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The broker's event loop and its sockets. Translates network events into calls on the core, and ends each duty cycle.
 * An error that the core does not handle is fatal: it is reported once, and all processing stops.
 */
public final class BrokerTransport implements BrokerEventLoop, DurabilityListener {
    private static final int STOP_TIMEOUT_S = 10;
    private static final long LONG_CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_SATURATION_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final Consumer<Throwable> onFailed;
    private final Set<BufferedClientSocket> peers = new LinkedHashSet<>();
    private final List<BufferedClientSocket> dirtyPeers = new ArrayList<>();
    private final List<BufferedClientSocket> flushedPeers = new ArrayList<>();
    /**
     * The sockets that {@linkplain BufferedClientSocket#holdOthers hold} the output of all others, once per hold. While
     * there are any, only they send.
     */
    private final List<BufferedClientSocket> holders = new ArrayList<>();

    private final Set<BufferedClientSocket> heldPeers = new LinkedHashSet<>();
    private final AtomicBoolean isDurableScheduled = new AtomicBoolean();
    private final Runnable durable = this::durable;
    private final BlockingWorkThread workThread = new BlockingWorkThread();
    private final DutyCycleScheduler cycles;
    private final StallMeter stalls = new StallMeter(this::nanoTime);
    private final Budgets budgets;
    private final SocketResourceBudgets socketBudgets;
    private final DeliveryBackpressure backpressure;

    private volatile Supplier<GatewayUsage> gatewayUsage = () -> GatewayUsage.NONE;
    private BrokerCore core;
    private final List<Channel> serverChannels = new ArrayList<>();
    private TlsAcceptor tls;
    private String vmName;
    private Transports.Endpoint endpoint;
    private String monitorVmName;
    private Transports.Endpoint monitorEndpoint;
    private boolean isSaturated;
    private long saturationChangedNs;
    private boolean hasFailed;
    private long cutToken;

    /**
     * Starts the event loop.
     *
     * @param onFailed receives the fatal error, on the event loop or the journal's thread
     */
    public BrokerTransport(Budgets budgets, boolean hasTls, int busyPollUs, Consumer<Throwable> onFailed) {
        this(Transports.newServerLoop("epona-broker", busyPollUs), budgets, hasTls, onFailed);
    }

    /** Runs on the one event loop of a group, which may be simulated, and takes ownership of it. */
    public BrokerTransport(EventLoopGroup group, Budgets budgets, boolean hasTls, Consumer<Throwable> onFailed) {
        this.group = group;
        this.loop = group.next();
        this.cycles = new DutyCycleScheduler(loop, () -> guard(this::endCycle));
        this.onFailed = onFailed;
        this.budgets = budgets;
        this.socketBudgets = new SocketResourceBudgets(
                loop, budgets.sockets(hasTls), budgets.socketBuffers(), SocketResourceBudgets.STALL_TIMEOUT_MS);
        this.backpressure = new DeliveryBackpressure(socketBudgets.outbound(), this);
    }

    /** Starts the core on the event loop. */
    public void start(BrokerCore startedCore) {
        core = startedCore;
        endpoint = new Transports.Endpoint(loop, link -> accept(link, false), socketBudgets);
        loop.execute(() -> guard(() -> {
            core.start();
            requestCycle();
        }));
    }

    /**
     * Listens for TCP connections.
     *
     * @return the port, which the system chose if it was 0
     * @throws IOException if the address cannot be used
     */
    public int listen(InetSocketAddress address) throws IOException {
        return bound(Transports.listen(address, endpoint));
    }

    /**
     * Listens for TLS connections. May be called only once.
     *
     * @return the port, which the system chose if it was 0
     * @throws IOException if the address cannot be used
     */
    public int listen(InetSocketAddress address, SSLContext context) throws IOException {
        tls = new TlsAcceptor(context, "epona-broker-tls");
        return bound(Transports.listen(address, endpoint, tls));
    }

    private int bound(ChannelFuture binding) throws IOException {
        if (!binding.awaitUninterruptibly().isSuccess()) {
            throw new IOException(binding.cause().getMessage(), binding.cause());
        }
        serverChannels.add(binding.channel());
        return ((InetSocketAddress) binding.channel().localAddress()).getPort();
    }

    /** Where sockets are accepted, once the core has started; for those that are simulated. */
    public Transports.Endpoint endpoint() {
        return endpoint;
    }

    /** Accepts connections within this JVM; false if the name is taken. */
    public boolean listenInVm(String name) {
        boolean isFree = Transports.listenInVm(name, endpoint);
        if (isFree) {
            vmName = name;
        }
        return isFree;
    }

    /** Accepts the built-in monitor within this JVM, and returns the name to connect to. Any thread. */
    public synchronized String listenForMonitor() {
        if (monitorVmName == null) {
            monitorVmName = "epona-metrics-" + UUID.randomUUID();
            monitorEndpoint = new Transports.Endpoint(loop, link -> accept(link, true), socketBudgets);
            Transports.listenInVm(monitorVmName, monitorEndpoint);
        }
        return monitorVmName;
    }

    private synchronized void unlistenForMonitor() {
        if (monitorVmName == null) {
            // Keeps a later call from listening for a stopped broker.
            monitorVmName = "epona-metrics-stopped";
        } else {
            Transports.unlistenInVm(monitorVmName, monitorEndpoint);
        }
    }

    private FrameListener accept(FrameLink link, boolean isBuiltInMonitor) {
        BufferedClientSocket socket = new BufferedClientSocket(this, link, backpressure, isBuiltInMonitor);
        peers.add(socket);
        guard(() -> socket.bind(core.accept(socket)));
        socket.updateReading();
        return socket;
    }

    /** Runs a step of the core, and treats anything that it throws as fatal. */
    void guard(Runnable step) {
        if (hasFailed) {
            return;
        }
        try {
            step.run();
        } catch (Throwable e) {
            // Errors too: the event loop would log them and go on with half-applied state.
            fail(e);
        }
    }

    boolean isRunning() {
        return !hasFailed;
    }

    void fail(Throwable cause) {
        if (!hasFailed) {
            hasFailed = true;
            onFailed.accept(cause);
        }
    }

    void remove(BufferedClientSocket socket) {
        peers.remove(socket);
    }

    boolean isSaturated() {
        return isSaturated;
    }

    /**
     * Whether reads have been paused for so long that live clients would seem silent. Short pauses do not suspend the
     * heartbeat timeout.
     */
    boolean isLongSaturated() {
        return isSaturated && nanoTime() - saturationChangedNs > LONG_SATURATION_NS;
    }

    /** See {@link BufferedClientSocket#holdOthers}. The task must run once. */
    Runnable holdAllBut(BufferedClientSocket holder) {
        holders.add(holder);
        return () -> {
            holders.remove(holder);
            releaseHeld();
        };
    }

    private void releaseHeld() {
        heldPeers.forEach(BufferedClientSocket::markDirty);
        heldPeers.clear();
    }

    @Override
    public void setCutToken(long token) {
        cutToken = token;
        releaseHeld();
    }

    BrokerCore core() {
        return core;
    }

    /** 0 outside a cut. */
    long cutToken() {
        return cutToken;
    }

    /** Whether a socket must not send now. If so, it is flushed again when a hold ends. */
    boolean defers(BufferedClientSocket socket) {
        boolean isHeld = !holders.isEmpty() && !holders.contains(socket) || cutToken != 0 && socket.awaitsCut(cutToken);
        if (isHeld) {
            heldPeers.add(socket);
        }
        return isHeld;
    }

    void markDirty(BufferedClientSocket socket) {
        dirtyPeers.add(socket);
        requestCycle();
    }

    @Override
    public void requestCycle() {
        stalls.onWork();
        cycles.request();
    }

    @Override
    public long nanoTime() {
        return LoopClock.nanoTime(loop);
    }

    @Override
    public long longestStallNs() {
        return stalls.longestNs();
    }

    StallMeter stalls() {
        return stalls;
    }

    private void durable() {
        isDurableScheduled.set(false);
        // A replicated journal can report progress while the core is still being built. Its first cycle reads the
        // position.
        if (core != null) {
            stalls.onWork();
            guard(core::onDurable);
            if (stalls.lastNs() < LONG_CYCLE_NS) {
                cycles.end();
            } else {
                // While cycles outlast the disk, each finds this task queued again, and no socket would be read.
                cycles.requestAfterSockets();
            }
        }
    }

    private void endCycle() {
        stalls.onWork();
        core.endCycle();
        flushPeers();
        backpressure.endCycle();
        if (isSaturated != core.isSaturated()) {
            isSaturated = !isSaturated;
            saturationChangedNs = nanoTime();
            peers.forEach(BufferedClientSocket::updateReading);
        }
        stalls.onCycleEnded();
    }

    private void flushPeers() {
        flushedPeers.addAll(dirtyPeers);
        dirtyPeers.clear();
        for (int i = 0; i < flushedPeers.size(); i++) {
            flushedPeers.get(i).flush();
        }
        flushedPeers.clear();
    }

    @Override
    public void offload(Supplier<Runnable> work) {
        workThread.execute(() -> schedule(0, work.get()));
    }

    @Override
    public void flush() {
        flushPeers();
    }

    /** Adds the gateways to {@link #socketUsage}. The supplier must not block. Any thread. */
    public void reportGateways(Supplier<GatewayUsage> usage) {
        gatewayUsage = usage;
    }

    @Override
    public SocketUsage socketUsage() {
        return new SocketUsage(
                socketBudgets.socketCount(),
                socketBudgets.socketLimit(),
                socketBudgets.bufferBytes(),
                2 * budgets.socketBuffers(),
                gatewayUsage.get());
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        Future<?> scheduled = loop.schedule(
                () -> guard(() -> {
                    stalls.onWork();
                    task.run();
                    requestCycle();
                }),
                delayMs,
                TimeUnit.MILLISECONDS);
        return () -> scheduled.cancel(false);
    }

    /** On the journal's thread. */
    @Override
    public void onDurable(long position) {
        if (isDurableScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(durable);
            } catch (RejectedExecutionException _) {
                // The event loop has stopped, so there are no clients left to notify. The data is durable regardless.
                isDurableScheduled.set(false);
            }
        }
    }

    /** On the journal's thread. */
    @Override
    public void onFailed(Throwable cause) {
        onFailed.accept(cause);
    }

    /** A broker that stopped could not be drained, and would stop again after its restart. */
    @Override
    public boolean waitsForSpace() {
        return true;
    }

    /** Starts sampling the metrics history. Any thread; does nothing once the event loop has stopped. */
    public void sampleMetrics(long intervalMs) {
        try {
            loop.execute(() -> guard(() -> core.sampleMetrics(intervalMs)));
        } catch (RejectedExecutionException _) {
            // A leader can be deposed as soon as it has started.
        }
    }

    /** Whether the event loop runs a task within the timeout. Blocks; must not be called on the event loop. */
    public boolean responds(long timeoutMs) {
        try {
            return loop.submit(() -> {}).awaitUninterruptibly(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The event loop has stopped.
            return false;
        }
    }

    /**
     * Closes the connections, then their sockets. An event loop can stop with sockets still open, and a client that was
     * just disconnected would open its next connection on such a socket, where nothing responds.
     */
    private void endAll(ErrorCode code, String reason) {
        List<BufferedClientSocket> last = List.copyOf(peers);
        guard(() -> {
            assert core.audit().isEmpty() : "audit failed: " + core.audit();
        });
        // No backup can rely on its hold now, since it cannot read its snapshot.
        holders.clear();
        // Nor can a cut end.
        cutToken = 0;
        core.stop(code, reason);
        // The core knows only the clients that have completed the handshake.
        last.forEach(BufferedClientSocket::close);
        last.forEach(BufferedClientSocket::closeSocket);
    }

    /**
     * Closes all connections with a reason and stops listening. Blocks until done; must not be called on the event
     * loop.
     */
    public void stop(ErrorCode code, String reason) {
        if (vmName != null) {
            Transports.unlistenInVm(vmName, endpoint);
        }
        unlistenForMonitor();
        for (Channel serverChannel : serverChannels) {
            awaitStop(serverChannel.close(), "serverSocketClose");
        }
        if (core != null) {
            awaitStop(loop.submit(() -> endAll(code, reason)), "brokerCoreStop");
        }
        workThread.close();
        awaitStop(group.shutdownGracefully(0, STOP_TIMEOUT_S, TimeUnit.SECONDS), "brokerEventLoopExit");
        if (tls != null) {
            tls.close();
        }
    }

    /** Returns whether the event loop exits within the timeout, which {@link #stop} waits for only so long. */
    public boolean awaitExit(long timeoutMs) {
        return group.terminationFuture().awaitUninterruptibly(timeoutMs);
    }

    private static void awaitStop(Future<?> step, String what) {
        if (!step.awaitUninterruptibly(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
            WaitTimeouts.warn(what, TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_S));
        }
    }
}
