package io.epona.jms.link;

import java.io.IOException;
import java.net.SocketException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Classifies the failure of a connect without its text, which the system translates. */
final class ConnectFailures {
    private ConnectFailures() {}

    /**
     * Whether the peer closed the socket during the TLS handshake, or reset it so early that even the connect failed.
     */
    static boolean isDrop(Throwable failure) {
        if (!(failure instanceof SSLException)) {
            // Netty adds the address by wrapping the JDK's exception.
            return isReset(failure.getCause() == null ? failure : failure.getCause());
        }
        // Netty wraps a failed write of the handshake in an SSLException of its own.
        Throwable inner = failure;
        while (inner instanceof SSLException) {
            inner = inner.getCause();
        }
        return inner instanceof IOException;
    }

    /**
     * The JDK has subclasses for a refusal, a timeout and an unreachable host, but none for a reset. A local obstacle,
     * such as a missing route, has none either, but it fails the start of the connect and not its completion.
     */
    private static boolean isReset(Throwable failure) {
        return failure.getClass() == SocketException.class
                && Stream.of(failure.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("finishConnect"));
    }
}
