package io.epona.protocol.transport;

import java.util.List;

/**
 * A client that reaches the broker through a gateway. Its connection cannot resume.
 *
 * @param protocol {@code amqp} or {@code stomp}
 * @param address its host and port
 * @param certificateNames the names in its certificate; empty without one
 * @param isConfidential whether its socket has TLS
 * @param detachesOnAckTimeout whether its gateway closes a consumer for which the core sends {@code CheckAckTimeout}
 */
public record GatewayClient(
        String protocol,
        String address,
        List<String> certificateNames,
        boolean isConfidential,
        boolean detachesOnAckTimeout) {
    /** A gateway sets this bit in the number of a session whose sends behind a rejected one are to be rejected, too. */
    public static final int STOPS_AT_FIRST_ERROR = 1 << 30;

    /** The number of the session that has all consumers of a gateway's connection. */
    public static final int CONSUMER_SESSION = 1;

    /** A client whose connection is closed at an acknowledgement timeout. */
    public GatewayClient(String protocol, String address, List<String> certificateNames, boolean isConfidential) {
        this(protocol, address, certificateNames, isConfidential, false);
    }

    /** Whether the gateway of this protocol holds back an acknowledgement until the earlier sends have succeeded. */
    public static boolean acknowledgesAfterSends(String protocol) {
        return protocol.equals("stomp");
    }
}
