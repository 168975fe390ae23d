package io.epona.protocol.gateway;

import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.random.RandomGenerator;

/**
 * All that a gateway takes from the JVM and the operating system: threads, sockets, the wall clock and randomness. The
 * simulation replaces it to run the gateways deterministically. Gateway code therefore measures durations with {@link
 * io.epona.protocol.loop.LoopClock}, and iterates over no map whose keys hash by identity. Thread-safe.
 */
public interface GatewayPlatform {
    /** Real threads, time and sockets. */
    GatewayPlatform SYSTEM = new SystemGatewayPlatform();

    /** Creates an event loop, which the caller shuts down. */
    EventLoopGroup newLoop(String threadName);

    /** Creates a single thread for work that would block the event loop. The caller shuts it down. */
    ExecutorService newWorker(String threadName);

    /** Accepts sockets on a loop from {@link #newLoop}. The future fails if the address cannot be bound. */
    ChannelFuture listen(InetSocketAddress address, EventLoop loop, ChannelInitializer<Channel> sockets);

    /** The wall clock, for the times in messages. */
    InstantSource clock();

    /** The source of ids that must be unique and unpredictable. */
    RandomGenerator random();

    /** Returns a version 4 UUID from {@link #random}. */
    default UUID newUuid() {
        RandomGenerator random = random();
        return new UUID(random.nextLong() & ~0xF000L | 0x4000L, random.nextLong() >>> 2 | Long.MIN_VALUE);
    }
}
