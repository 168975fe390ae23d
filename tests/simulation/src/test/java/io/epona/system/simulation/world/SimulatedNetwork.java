package io.epona.system.simulation.world;

import io.epona.protocol.transport.Transports;
import io.epona.protocol.wire.SuspendConsumerEncoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.util.concurrent.Future;
import io.epona.shaded.io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Connects simulated clients to the brokers that listen. No real socket is ever opened. */
public final class SimulatedNetwork {
    private static final int FIRST_CLIENT_PORT = 10_000;
    private static final int CLIENT_PORT_COUNT = 50_000;

    private final VirtualScheduler scheduler;
    private final List<SimulatedSocket> sockets = new ArrayList<>();
    private Consumer<SimulatedSocket> onConnected = _ -> {};
    private Runnable onRecall;
    private final Map<Integer, Listener> listeners = new HashMap<>();

    private final Set<Integer> silentPorts = new HashSet<>();

    /** @param initializer prepares an accepted channel, before that is registered */
    private record Listener(SimulatedEventLoop loop, BiConsumer<SimulatedChannel, SimulatedSocket> initializer) {}

    public SimulatedNetwork(VirtualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** @param observer sees each new socket before its first byte */
    public void onConnected(Consumer<SimulatedSocket> observer) {
        onConnected = observer;
    }

    /** @param observer runs whenever a consumer on a later socket returns what it has prefetched */
    public void onRecall(Runnable observer) {
        onRecall = observer;
    }

    /** A silent port neither accepts nor refuses the connects of Epona's client, like one of a machine that is gone. */
    public void setSilent(int port, boolean isSilent) {
        if (isSilent) {
            silentPorts.add(port);
        } else {
            silentPorts.remove(port);
        }
    }

    /** The sockets that a client's process still uses. */
    public List<SimulatedSocket> socketsOf(SimulatedProcess client) {
        return sockets.stream()
                .filter(socket -> socket.client() == client && socket.isInUse())
                .toList();
    }

    /** Whether a process has ever sent this connection id in a handshake. */
    public boolean hasConnectedAs(SimulatedProcess client, UUID connection) {
        ByteBuf id = Unpooled.buffer()
                .writeLongLE(connection.getMostSignificantBits())
                .writeLongLE(connection.getLeastSignificantBits());
        return sockets.stream()
                .anyMatch(
                        socket -> socket.client() == client && socket.toBroker().hasInHandshake(id));
    }

    /** Cancels the faults that wait for further bytes. */
    public void repair() {
        for (SimulatedSocket socket : sockets) {
            socket.toBroker().repair();
            socket.toClient().repair();
        }
    }

    void listen(int port, Transports.Endpoint endpoint) {
        listen(port, loopOf(endpoint), (channel, _) -> Transports.initialize(channel, false, endpoint));
    }

    void listen(int port, SimulatedEventLoop loop, BiConsumer<SimulatedChannel, SimulatedSocket> initializer) {
        listeners.put(port, new Listener(loop, initializer));
    }

    /** Ends a process, and with it its sockets. */
    public void kill(SimulatedProcess process, boolean isSilent) {
        process.kill();
        sockets.forEach(socket -> socket.onKilled(process, isSilent));
        unlisten(process);
    }

    void unlisten(SimulatedProcess process) {
        listeners.values().removeIf(listener -> listener.loop().process() == process);
    }

    private static SimulatedEventLoop loopOf(Transports.Endpoint endpoint) {
        return (SimulatedEventLoop) endpoint.loop();
    }

    Future<Void> connect(NetworkPath path, InetSocketAddress address, Transports.Endpoint client) {
        Promise<Void> outcome = client.loop().newPromise();
        scheduler.after(2 * path.latencyNs(), () -> {
            // In a partition nothing responds, and the client's own timeout ends the attempt.
            if (scheduler.nowNs() < path.partitionedUntilNs()
                    || silentPorts.contains(address.getPort())
                    || client.loop().isShutdown()
                    || !loopOf(client).process().isAlive()) {
                return;
            }
            if (!listeners.containsKey(address.getPort())) {
                outcome.setFailure(new ConnectException("Connection refused"));
            } else {
                SimulatedSocket socket = establish(path, address, loopOf(client).process());
                SimulatedChannel channel = new SimulatedChannel(
                        loopOf(client), socket.clientAddress(), address, socket.toClient(), socket.toBroker());
                Transports.initialize(channel, true, client);
                client.loop().register(channel);
                outcome.setSuccess(null);
            }
        });
        return outcome;
    }

    /** Blocks the calling coroutine for the handshake. */
    public BlockingSocket connect(NetworkPath path, SimulatedProcess client, int port) throws ConnectException {
        Coroutine.delay(2 * path.latencyNs());
        if (scheduler.nowNs() < path.partitionedUntilNs() || !listeners.containsKey(port)) {
            throw new ConnectException("no connection: port=" + port);
        }
        return new BlockingSocket(establish(path, new InetSocketAddress("127.0.0.1", port), client));
    }

    /** The broker's kernel accepts, even while its process is paused. */
    private SimulatedSocket establish(NetworkPath path, InetSocketAddress address, SimulatedProcess client) {
        Listener listener = listeners.get(address.getPort());
        SimulatedStream toBroker = new SimulatedStream(scheduler, path);
        SimulatedStream toClient = new SimulatedStream(scheduler, path);
        toBroker.onFrame(SuspendConsumerEncoder.BLOCK_LENGTH, SuspendConsumerEncoder.TEMPLATE_ID, onRecall);
        toBroker.onRefused(() -> toClient.reset(path.latencyNs()));
        toClient.onRefused(() -> toBroker.reset(path.latencyNs()));
        InetSocketAddress from =
                new InetSocketAddress(address.getAddress(), FIRST_CLIENT_PORT + sockets.size() % CLIENT_PORT_COUNT);
        SimulatedSocket socket = new SimulatedSocket(client, listener.loop().process(), from, toBroker, toClient);
        sockets.add(socket);
        onConnected.accept(socket);
        SimulatedChannel accepted = new SimulatedChannel(listener.loop(), address, from, toBroker, toClient);
        listener.initializer().accept(accepted, socket);
        listener.loop().register(accepted);
        return socket;
    }
}
