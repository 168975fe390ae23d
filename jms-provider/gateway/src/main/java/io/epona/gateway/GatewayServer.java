package io.epona.gateway;

import io.epona.gateway.budget.BudgetLimits;
import io.epona.gateway.budget.SocketBudget;
import io.epona.gateway.core.PasswordKeys;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.gateway.Gateway;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.gateway.GatewayUsage;
import io.epona.protocol.loop.LoopClock;
import io.epona.protocol.transport.TlsAcceptor;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The port of a gateway, with the event loop that serves all its sockets. */
public final class GatewayServer implements Gateway {
    private static final int STOP_TIMEOUT_S = 10;

    private final String protocol;
    private final GatewayHost host;
    private final GatewaySettings settings;
    private final Function<GatewaySocket, ProtocolHandler> handlers;
    private final EventLoopGroup group;
    private final PasswordKeys passwordKeys;
    /** Null without TLS. */
    private final TlsAcceptor tls;

    private final SocketBudget budget;
    private final BackpressureMonitor monitor;
    private Channel serverChannel;

    private GatewayServer(
            String protocol,
            GatewayHost host,
            GatewaySettings settings,
            Function<GatewaySocket, ProtocolHandler> handlers) {
        this.protocol = protocol;
        this.host = host;
        this.settings = settings;
        this.handlers = handlers;
        this.group = host.platform().newLoop("epona-" + protocol);
        this.passwordKeys = new PasswordKeys(host.platform().newWorker("epona-" + protocol + "-login"));
        this.tls = settings.tls() == null ? null : new TlsAcceptor(settings.tls(), "epona-" + protocol + "-tls");
        EventLoop loop = group.next();
        RunningTimeClock clock = new RunningTimeClock(() -> LoopClock.nanoTime(loop));
        this.budget = new SocketBudget(
                BudgetLimits.of(settings.socketLimit(), settings.bufferBytes(), settings.messageSize()), clock::nowNs);
        this.monitor = new BackpressureMonitor(protocol, budget);
        Runnable tick = () -> {
            clock.nowNs();
            monitor.run();
        };
        loop.scheduleWithFixedDelay(tick, SocketBudget.TICK_MS, SocketBudget.TICK_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts listening.
     *
     * @param handlers adds the protocol's Netty handlers to the end of a new socket's pipeline, and returns its handler
     * @throws IOException if the address cannot be used
     */
    public static GatewayServer start(
            String protocol,
            GatewayHost host,
            GatewaySettings settings,
            Function<GatewaySocket, ProtocolHandler> handlers)
            throws IOException {
        GatewayServer server = new GatewayServer(protocol, host, settings, handlers);
        ChannelInitializer<Channel> sockets = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                server.accept(channel);
            }
        };
        ChannelFuture binding = host.platform().listen(settings.address(), server.group.next(), sockets);
        server.serverChannel = binding.channel();
        if (!binding.awaitUninterruptibly().isSuccess()) {
            server.close();
            throw new IOException(binding.cause().getMessage(), binding.cause());
        }
        return server;
    }

    private void accept(Channel channel) {
        if (!budget.makeRoomForSocket()) {
            channel.close();
            return;
        }
        GatewaySocket socket = new GatewaySocket(protocol, channel, host, settings, budget, passwordKeys);
        if (tls != null) {
            channel.pipeline().addLast(new OptionalTlsDetector(tls, settings.requiresTls(), socket));
        }
        socket.start(handlers);
    }

    @Override
    public int port() {
        return ((InetSocketAddress) serverChannel.localAddress()).getPort();
    }

    @Override
    public GatewayUsage usage() {
        return monitor.usage();
    }

    @Override
    public void closePort() {
        if (!group.isShuttingDown()) {
            serverChannel.close();
        }
    }

    @Override
    public void close() {
        if (group.isShuttingDown()) {
            return;
        }
        closePort();
        group.submit(() -> budget.endAll(ErrorCode.BROKER_CLOSING, "the broker is being stopped"))
                .awaitUninterruptibly(STOP_TIMEOUT_S, TimeUnit.SECONDS);
        if (!group.shutdownGracefully(0, STOP_TIMEOUT_S, TimeUnit.SECONDS)
                .awaitUninterruptibly(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
            WaitTimeouts.warn("gatewayEventLoopExit", TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_S));
        }
        passwordKeys.close();
        if (tls != null) {
            tls.close();
        }
    }
}
