package io.epona.ra.inbound;

/** Makes the client redeliver a message. Has no stack trace, which would only clutter the log. */
final class UndeliveredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UndeliveredException(String reason) {
        super(reason, null, false, false);
    }
}
