package io.epona.cluster.net;

import io.epona.cluster.base.NodeSettings;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** The buffer sizes that the kernel grants to a UDP socket, and the receive window that fits them. */
record SocketBuffers(int receiveLength, int sendLength) {
    /** A receiver reports its progress after a quarter of its window, so the rest must hold the largest frame. */
    private static final int MIN_WINDOW = 2 * NodeSettings.MAX_LOG_MTU;

    private static final int MAX_WINDOW = NodeSettings.SOCKET_BUFFER_LENGTH;

    /** Asks the kernel, which silently grants less than its callers request. */
    static SocketBuffers granted() throws IOException {
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, 2 * MAX_WINDOW);
            socket.setOption(StandardSocketOptions.SO_SNDBUF, MAX_WINDOW);
            return new SocketBuffers(
                    Math.max(MIN_WINDOW, socket.getOption(StandardSocketOptions.SO_RCVBUF)),
                    Math.max(MIN_WINDOW, socket.getOption(StandardSocketOptions.SO_SNDBUF)));
        }
    }

    /** Linux keeps up to a quarter of a buffer charged for datagrams that have been read. */
    int window() {
        return Math.max(MIN_WINDOW, Math.min(MAX_WINDOW, receiveLength / 4 * 3));
    }
}
