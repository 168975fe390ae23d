package io.epona.protocol.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Tells the addresses of this machine from others. */
public final class LocalAddresses {
    private LocalAddresses() {}

    /**
     * Whether a socket can bind this address now. The list of interfaces would not do: a system may allow other
     * addresses, and rejects a new IPv6 address until it has checked it for duplicates.
     */
    public static boolean canBind(InetAddress address) {
        if (address.isLoopbackAddress() || address.isAnyLocalAddress()) {
            return true;
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
