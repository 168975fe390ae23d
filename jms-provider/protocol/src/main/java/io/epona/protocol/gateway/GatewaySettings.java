package io.epona.protocol.gateway;

import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * Where a gateway listens, and how much of the process it may use.
 *
 * @param tls null if the broker has no certificate; otherwise the port accepts TLS
 * @param requiresTls whether the port rejects clients without TLS
 * @param socketLimit how many sockets may be open
 * @param bufferBytes how much all its connections may buffer together
 * @param messageSize the length of the longest message that the core accepts
 * @param origins from which web pages may open a WebSocket
 * @param detachesOnAckTimeout whether an acknowledgement timeout ends only its consumer, and not the connection
 */
public record GatewaySettings(
        InetSocketAddress address,
        SSLContext tls,
        boolean requiresTls,
        int socketLimit,
        long bufferBytes,
        int messageSize,
        List<String> origins,
        IdleTimeouts timeouts,
        boolean detachesOnAckTimeout) {

    /** With these settings, an acknowledgement timeout closes the connection. */
    public GatewaySettings(
            InetSocketAddress address,
            SSLContext tls,
            boolean requiresTls,
            int socketLimit,
            long bufferBytes,
            int messageSize,
            List<String> origins,
            IdleTimeouts timeouts) {
        this(address, tls, requiresTls, socketLimit, bufferBytes, messageSize, origins, timeouts, false);
    }
}
