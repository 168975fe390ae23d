package io.epona.broker.core.transport;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.shaded.io.netty.bootstrap.ServerBootstrap;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.epona.shaded.io.netty.channel.nio.NioIoHandler;
import io.epona.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DutyCycleSchedulerTest {
    /** Maximum number of consecutive cycles if no client arrives. */
    private static final int LIMIT = 10_000;

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private final CompletableFuture<Integer> response = new CompletableFuture<>();
    private final DutyCycleScheduler cycles = new DutyCycleScheduler(loop, this::end);
    private InetSocketAddress address;
    private Socket client;
    private int count;
    private boolean isAccepted;
    private boolean isRequestedByTask;

    @AfterEach
    void close() throws IOException {
        if (client != null) {
            client.close();
        }
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** Each cycle schedules another, until a client that arrives after the first cycle has been served. */
    private void end() {
        count++;
        if (client == null) {
            try {
                client = new Socket(address.getAddress(), address.getPort());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        if (isAccepted || count == LIMIT) {
            response.complete(count);
        } else if (isRequestedByTask) {
            loop.execute(cycles::requestAfterSockets);
        } else {
            cycles.request();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeSocketsBetweenConsecutiveCycles(boolean isByTask) throws Exception {
        isRequestedByTask = isByTask;
        address = (InetSocketAddress) new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        isAccepted = true;
                    }
                })
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sync()
                .channel()
                .localAddress();
        loop.execute(cycles::request);
        int passed = response.get(60, TimeUnit.SECONDS);
        // Netty itself reads the sockets only after 64 tasks.
        assertTrue(passed < 16, "cycles=" + passed);
    }
}
