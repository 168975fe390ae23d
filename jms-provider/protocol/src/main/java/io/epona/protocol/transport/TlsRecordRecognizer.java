package io.epona.protocol.transport;

import io.epona.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;

/** Recognizes TLS records by their first bytes, and describes handshake failures. */
final class TlsRecordRecognizer {
    /** The number of bytes needed to recognize TLS. */
    static final int TAG_LENGTH = 3;

    private static final int ALERT_RECORD = 0x15;
    private static final int HANDSHAKE = 0x16;
    private static final int VERSION = 0x03;
    private static final String ALERT = "Received fatal alert: ";

    private TlsRecordRecognizer() {}

    /**
     * Whether a client's first bytes, in little-endian order, start a TLS handshake. An Epona frame never starts this
     * way.
     */
    static boolean isClientHello(int bytes) {
        return (bytes & 0xFF) == HANDSHAKE && (bytes >> 8 & 0xFF) == VERSION && (bytes >> 16 & 0xFF) != 0;
    }

    /** Whether a TLS server's response can start with this byte. */
    static boolean isResponse(byte first) {
        return first == HANDSHAKE || first == ALERT_RECORD;
    }

    /** Describes a TLS failure in one line. */
    static String failure(Throwable failure) {
        Throwable last = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            last = cause;
            if (cause instanceof CertificateException) {
                return cause.getMessage();
            } else if (cause instanceof NotSslRecordException) {
                return "the other side does not speak TLS on this port: connect with epona://, or to the TLS port";
            } else if (cause instanceof ClosedChannelException) {
                return "the other side ended the TLS handshake, perhaps it does not speak TLS on this port";
            }
        }
        String text = String.valueOf(last.getMessage());
        int start = text.indexOf(ALERT);
        if (start >= 0) {
            String alert = text.substring(start + ALERT.length());
            boolean isOfCertificate = alert.contains("certificate") || alert.equals("unknown_ca");
            return (isOfCertificate
                            ? "the peer rejected the certificate, or requires one"
                            : "the peer rejected the TLS handshake")
                    + ": alert=" + alert;
        }
        return "TLS failed: cause=" + text;
    }
}
