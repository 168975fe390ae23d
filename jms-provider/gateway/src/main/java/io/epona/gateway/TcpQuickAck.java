package io.epona.gateway;

import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.epona.shaded.io.netty.channel.socket.nio.NioSocketChannel;

/**
 * Turns off TCP's delayed acknowledgements. A client with Nagle's algorithm holds back each write until its previous
 * one is acknowledged, which Linux delays by 40 ms. If the client closes with unread input meanwhile, that write is
 * discarded.
 */
final class TcpQuickAck {
    private TcpQuickAck() {}

    /** Lasts until the next write. */
    static void request(Channel channel) {
        if (channel instanceof EpollSocketChannel epoll) {
            epoll.config().setTcpQuickAck(true);
        } else if (channel instanceof NioSocketChannel) {
            NioSocketOptions.set(channel, "TCP_QUICKACK", true);
        }
    }
}
