package io.epona.server.http;

import io.epona.shaded.io.netty.bootstrap.ServerBootstrap;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelInitializer;
import io.epona.shaded.io.netty.channel.ChannelOption;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.epona.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.epona.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.epona.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import io.epona.shaded.io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * One HTTP port. It has its own routes, handler threads and socket limit, so that the clients of one port cannot starve
 * those of another. Its sockets close with the event loop. Thread-safe once bound.
 */
final class HttpListener implements AutoCloseable {
    /** Large enough for several names of the maximum length, each byte percent-encoded. */
    private static final int MAX_REQUEST_LINE = 16 * 1024;

    /** The largest request body, and so the largest message that can be sent by HTTP. */
    static final int BODY_LIMIT = 64 * 1024;

    /** By default, the kernel buffers megabytes for each slow client, which hides its progress. */
    private static final int SEND_BUFFER_SIZE = 128 * 1024;

    private final String host;
    private final SSLContext tls;
    private final HttpRouter router;
    private final long socketLimit;
    private final long timeoutMs;
    private final AtomicInteger socketCount = new AtomicInteger();
    private Channel server;

    /** @param tls null for none */
    HttpListener(String host, SSLContext tls, HttpRouter router, long socketLimit, long timeoutMs) {
        this.host = host;
        this.tls = tls;
        this.router = router;
        this.socketLimit = socketLimit;
        this.timeoutMs = timeoutMs;
    }

    void bind(EventLoopGroup loop, int port) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_SIZE)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(host, port)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bound.cause() instanceof IOException cause ? cause : new IOException(bound.cause());
        }
        server = bound.channel();
    }

    private void accept(Channel channel) {
        channel.closeFuture().addListener(_ -> socketCount.decrementAndGet());
        if (socketCount.incrementAndGet() > socketLimit) {
            channel.close();
            return;
        }
        if (tls != null) {
            SSLEngine engine = tls.createSSLEngine();
            engine.setUseClientMode(false);
            channel.pipeline().addLast(new SslHandler(engine));
        }
        channel.pipeline()
                .addLast(
                        new IdleStateHandler(0, timeoutMs, 0, TimeUnit.MILLISECONDS),
                        new HttpServerCodec(new HttpDecoderConfig().setMaxInitialLineLength(MAX_REQUEST_LINE)),
                        new HttpObjectAggregator(BODY_LIMIT),
                        new HttpConnectionHandler(router, timeoutMs));
    }

    String url() {
        String name = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
        return (tls == null ? "http://" : "https://") + name + ":"
                + ((InetSocketAddress) server.localAddress()).getPort() + "/";
    }

    @Override
    public void close() {
        router.close();
    }
}
