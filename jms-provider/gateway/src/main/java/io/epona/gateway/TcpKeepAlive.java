package io.epona.gateway;

import io.epona.logging.AsyncLogger;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelException;
import io.epona.shaded.io.netty.channel.ChannelOption;
import io.epona.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.epona.shaded.io.netty.channel.epoll.EpollTcpInfo;
import io.epona.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects a client whose host has vanished without closing its socket, also if it uses no heartbeats. The host of a
 * client that is merely busy still responds. Event loop only.
 */
final class TcpKeepAlive {
    private static final AsyncLogger LOGGER = AsyncLogger.of(TcpKeepAlive.class);
    private static final int PROBES = 3;
    private static final int CHECKS_PER_TIMEOUT = 4;

    private TcpKeepAlive() {}

    /**
     * Watches a socket until it closes. The operating system resets an idle one whose probes get no response.
     *
     * @param onVanished runs if what was written gets no response either
     */
    static void start(Channel channel, long timeoutMs, Runnable onVanished) {
        int timeoutS = (int) TimeUnit.MILLISECONDS.toSeconds(timeoutMs);
        int intervalS = Math.max(1, timeoutS / 2 / PROBES);
        int idleS = Math.max(1, timeoutS - PROBES * intervalS);
        try {
            if (channel instanceof EpollSocketChannel epoll) {
                epoll.config()
                        .setKeepAlive(true)
                        .setTcpKeepIdle(idleS)
                        .setTcpKeepIntvl(intervalS)
                        .setTcpKeepCnt(PROBES);
                watchRetransmissions(epoll, timeoutMs, onVanished);
            } else if (channel instanceof NioSocketChannel) {
                channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
                NioSocketOptions.set(channel, "TCP_KEEPIDLE", idleS);
                NioSocketOptions.set(channel, "TCP_KEEPINTERVAL", intervalS);
                NioSocketOptions.set(channel, "TCP_KEEPCOUNT", PROBES);
            }
        } catch (ChannelException e) {
            // Some operating systems reject options once the client has reset the socket, which its next read reports.
            LOGGER.debug("TCP keepalive cannot be set: cause={}", e.getMessage());
        }
    }

    /**
     * Linux sends no keepalive probes while it has data for the client, and retransmits that for a quarter of an hour.
     * {@code TCP_USER_TIMEOUT} would shorten this, but also ends a busy client whose receive window stays closed.
     */
    private static void watchRetransmissions(EpollSocketChannel channel, long timeoutMs, Runnable onVanished) {
        long intervalMs = timeoutMs / CHECKS_PER_TIMEOUT;
        Runnable check = () -> {
            EpollTcpInfo tcp = channel.isActive() ? channel.tcpInfo() : null;
            if (tcp != null && tcp.lastAckRecv() >= timeoutMs && tcp.retransmits() + tcp.probes() >= PROBES) {
                onVanished.run();
            }
        };
        Future<?> timer =
                channel.eventLoop().scheduleWithFixedDelay(check, timeoutMs, intervalMs, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }
}
