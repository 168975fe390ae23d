package io.epona.protocol.gateway;

import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The platform of every gateway outside a simulation. */
final class SystemGatewayPlatform implements GatewayPlatform {
    private static final long IDLE_S = 10;

    /** Loaded on first use, so that a broker without gateways does not wait for the security providers. */
    private static final class Entropy {
        private static final SecureRandom RANDOM = new SecureRandom();
    }

    @Override
    public EventLoopGroup newLoop(String threadName) {
        return Transports.newServerLoop(threadName);
    }

    /** Its daemon thread exits when it is idle. */
    @Override
    public ExecutorService newWorker(String threadName) {
        ThreadPoolExecutor worker = new ThreadPoolExecutor(
                1,
                1,
                IDLE_S,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> SharedDaemonThreadFactory.newThread(task, threadName));
        worker.allowCoreThreadTimeOut(true);
        return worker;
    }

    @Override
    public ChannelFuture listen(InetSocketAddress address, EventLoop loop, ChannelInitializer<Channel> sockets) {
        return Transports.listen(address, loop, sockets);
    }

    @Override
    public InstantSource clock() {
        return InstantSource.system();
    }

    @Override
    public RandomGenerator random() {
        return Entropy.RANDOM;
    }
}
