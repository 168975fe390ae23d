package io.epona.protocol.transport;

import java.util.List;

/**
 * A client that reaches the broker through a gateway. Its connection cannot resume.
 *
 * @param protocol {@code amqp} or {@code stomp}
 * @param address its host and port
 * @param certificateNames the names in its certificate; empty without one
 * @param isConfidential whether its socket has TLS
 */
public record GatewayClient(String protocol, String address, List<String> certificateNames, boolean isConfidential) {
    /**
     * Whether the first error ends a connection of this protocol. The core then rejects the sends that a session has
     * pipelined behind a rejected one.
     */
    public static boolean stopsAtFirstError(String protocol) {
        return protocol.equals("stomp");
    }
}
