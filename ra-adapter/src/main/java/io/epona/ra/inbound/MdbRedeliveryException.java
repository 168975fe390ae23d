package io.epona.ra.inbound;

/** Makes the client redeliver a message. Has no stack trace, which would only clutter the log. */
final class MdbRedeliveryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MdbRedeliveryException(String reason) {
        super(reason, null, false, false);
    }
}
