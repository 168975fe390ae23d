package io.epona.protocol.transport;

import io.epona.protocol.loop.BusyPoll;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.NettyDefaults;
import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.shaded.io.netty.bootstrap.Bootstrap;
import io.epona.shaded.io.netty.bootstrap.ServerBootstrap;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFactory;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.ChannelOption;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.channel.IoHandlerFactory;
import io.epona.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.epona.shaded.io.netty.channel.WriteBufferWaterMark;
import io.epona.shaded.io.netty.channel.epoll.Epoll;
import io.epona.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.epona.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.epona.shaded.io.netty.channel.nio.NioIoHandler;
import io.epona.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.epona.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import io.epona.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.epona.shaded.io.netty.util.concurrent.Future;
import io.epona.shaded.io.netty.util.concurrent.Promise;
import java.lang.reflect.Method;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;

/** Creates server event loops, and listens and connects over TCP, TLS or within the JVM. Thread-safe. */
public final class Transports {
    static {
        NettyDefaults.install();
    }

    private static final ConcurrentMap<String, Endpoint> VM_ENDPOINTS = new ConcurrentHashMap<>();
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);
    private static final int BACKLOG = 4096;

    private Transports() {}

    /** Only a server loads the native library, because only one class loader in a process can load it. */
    private static final class Listening {
        private static final boolean USES_EPOLL =
                isNativeAccessSilent() && !hasOtherCopyOnClassPath() && Epoll.isAvailable();
    }

    /**
     * One side of a link: its event loop, and the factory for each link's listener.
     *
     * @param budgets for the links that it accepts; null for none
     */
    public record Endpoint(
            EventLoop loop, Function<FrameLink, FrameListener> listeners, SocketResourceBudgets budgets) {
        /** Without budgets. */
        public Endpoint(EventLoop loop, Function<FrameLink, FrameListener> listeners) {
            this(loop, listeners, null);
        }
    }

    /** From JDK 24 on, loading a native library without permission prints a warning, so NIO is used instead. */
    private static boolean isNativeAccessSilent() {
        if (Runtime.version().feature() < 24) {
            return true;
        }
        try {
            Method isEnabled = Module.class.getMethod("isNativeAccessEnabled");
            return (Boolean) isEnabled.invoke(Epoll.class.getModule());
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    /**
     * When an undeployed application's class loader is collected, the JVM unloads its native library. Netty then
     * unregisters its native methods by class name, which the JVM looks up in the system class loader. That would break
     * every broker of the copy of Epona on the class path, so a second copy uses NIO.
     */
    private static boolean hasOtherCopyOnClassPath() {
        try {
            return Class.forName(Epoll.class.getName(), false, ClassLoader.getSystemClassLoader()) != Epoll.class;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Loads the native library, if there is one. Lets a spare thread do so ahead of the first listen. */
    public static boolean load() {
        return Listening.USES_EPOLL;
    }

    /** Creates a server event loop with a daemon thread of this name. The caller shuts it down. */
    public static EventLoopGroup newServerLoop(String threadName) {
        return newServerLoop(threadName, 0);
    }

    /** Likewise, for a loop that {@linkplain BusyPoll polls} for this long after each event. */
    public static EventLoopGroup newServerLoop(String threadName, int busyPollUs) {
        BusyPoll busyPoll = new BusyPoll();
        busyPoll.add(busyPollUs);
        IoHandlerFactory handlers = Listening.USES_EPOLL
                ? EpollIoHandler.newFactory(0, () -> busyPoll)
                : NioIoHandler.newFactory(SelectorProvider.provider(), () -> busyPoll);
        return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true), handlers);
    }

    /** Accepts connections on a TCP address. The future fails if the address cannot be bound. */
    public static ChannelFuture listen(InetSocketAddress address, Endpoint endpoint) {
        return listen(address, endpoint, null);
    }

    /**
     * Accepts connections on a TCP address. The future fails if the address cannot be bound.
     *
     * @param tls null for connections without TLS; the caller closes it
     */
    public static ChannelFuture listen(InetSocketAddress address, Endpoint endpoint, TlsAcceptor tls) {
        return listen(address, endpoint.loop(), new LinkInitializer(false, endpoint, tls));
    }

    /** Accepts sockets of any protocol on an event loop from {@link #newServerLoop}. */
    public static ChannelFuture listen(InetSocketAddress address, EventLoop loop, ChannelInitializer<Channel> sockets) {
        return new ServerBootstrap()
                .group(loop)
                .channel(Listening.USES_EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(sockets)
                .bind(address);
    }

    /**
     * Connects to a TCP address. The listener is created once the connection is established; otherwise the future
     * fails.
     */
    public static Future<Void> connect(InetSocketAddress address, int timeoutMs, Endpoint endpoint) {
        ChannelInitializer<Channel> socket = new LinkInitializer(true, endpoint, null);
        return connect(address, timeoutMs, endpoint.loop(), false, socket);
    }

    /**
     * Connects to a TCP address with TLS. The listener is created after the handshake; otherwise the future fails with
     * the reason.
     *
     * @param timeoutMs for the connection, and again for the handshake
     */
    public static Future<Void> connect(InetSocketAddress address, int timeoutMs, Endpoint endpoint, SSLEngine engine) {
        return connect(address, timeoutMs, endpoint, engine, isConnected -> {});
    }

    /** The same, and reports before the handshake whether the TCP connection is established. */
    public static Future<Void> connect(
            InetSocketAddress address,
            int timeoutMs,
            Endpoint endpoint,
            SSLEngine engine,
            Consumer<Boolean> onTcpOutcome) {
        Promise<Void> outcome = endpoint.loop().newPromise();
        ChannelInitializer<Channel> socket = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                // Checking certificates takes long, and all connections of the process share the event loop.
                SslHandler tls = TlsHandlers.create(
                        engine,
                        task -> SharedDaemonThreadFactory.newThread(task, "epona-client-tls")
                                .start());
                tls.setHandshakeTimeoutMillis(timeoutMs);
                channel.pipeline()
                        .addLast(
                                new NonTlsServerDetector(),
                                tls,
                                new TlsHandshakeGate(
                                        tls,
                                        new MultiplexedSocket(true, endpoint.listeners(), endpoint.budgets()),
                                        outcome));
            }
        };
        connect(address, timeoutMs, endpoint.loop(), true, socket).addListener(connected -> {
            onTcpOutcome.accept(connected.isSuccess());
            if (!connected.isSuccess()) {
                outcome.tryFailure(connected.cause());
            }
        });
        return outcome;
    }

    private static Future<Void> connect(
            InetSocketAddress address,
            int timeoutMs,
            EventLoop loop,
            boolean hasTls,
            ChannelInitializer<Channel> socket) {
        if (address.isUnresolved()) {
            return loop.newFailedFuture(new UnknownHostException(address.getHostString()));
        }
        ChannelFactory<Channel> channels = loop instanceof ClientLoop own
                ? () -> new ClientSocketChannel(own.frameMemory(), hasTls)
                : NioSocketChannel::new;
        return new Bootstrap()
                .group(loop)
                .channelFactory(channels)
                // A resolver would start another thread when the loop shuts down.
                .disableResolver()
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(socket)
                .connect(address);
    }

    /**
     * Accepts connections from within this JVM.
     *
     * @return false if the name is taken
     */
    public static boolean listenInVm(String name, Endpoint endpoint) {
        return VM_ENDPOINTS.putIfAbsent(name, endpoint) == null;
    }

    /** Accepts no further connections from within this JVM. */
    public static void unlistenInVm(String name, Endpoint endpoint) {
        VM_ENDPOINTS.remove(name, endpoint);
    }

    /**
     * Connects to a broker within this JVM. The future fails if there is none of this name.
     *
     * @param name may have a suffix, as in {@code name/10.0.0.5}, that names the remote client on whose behalf the
     *     caller connects
     */
    public static Future<Void> connectInVm(String name, Endpoint endpoint) {
        InJvmCertificateAlias alias = InJvmCertificateAlias.resolve(name);
        String target = alias.target();
        Endpoint accepting = VM_ENDPOINTS.getOrDefault(target, VM_ENDPOINTS.get(target.replaceFirst("/.*", "")));
        if (accepting == null) {
            return endpoint.loop()
                    .newFailedFuture(new ConnectException("no broker of this name in this JVM: vm://" + target));
        }
        InJvmFrameLink.connect(target, alias.certificateNames(), accepting, endpoint);
        return endpoint.loop().newSucceededFuture(null);
    }

    /**
     * Connects a gateway to the broker on behalf of one of its clients.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the broker has stopped
     */
    public static void connectGateway(GatewayClient client, Endpoint broker, Endpoint gateway) {
        InJvmFrameLink.connect(client, broker, gateway);
    }

    /** Frames a connected channel that is no TCP socket, such as a simulated one. Call before it is registered. */
    public static void initialize(Channel channel, boolean isClient, Endpoint endpoint) {
        initialize(channel, new LinkInitializer(isClient, endpoint, null));
    }

    /** The same for a channel of any protocol. */
    public static void initialize(Channel channel, ChannelInitializer<Channel> sockets) {
        channel.config().setWriteBufferWaterMark(WATER_MARK);
        channel.pipeline().addLast(sockets);
    }

    private static final class LinkInitializer extends ChannelInitializer<Channel> {
        private final boolean isClient;
        private final Endpoint endpoint;
        private final TlsAcceptor tls;

        /** @param tls null for a socket without TLS */
        LinkInitializer(boolean isClient, Endpoint endpoint, TlsAcceptor tls) {
            this.isClient = isClient;
            this.endpoint = endpoint;
            this.tls = tls;
        }

        @Override
        protected void initChannel(Channel channel) {
            MultiplexedSocket socket = new MultiplexedSocket(isClient, endpoint.listeners(), endpoint.budgets());
            if (tls != null) {
                channel.pipeline().addLast(new TlsDetector(tls, socket));
            }
            channel.pipeline().addLast(socket);
        }
    }
}
