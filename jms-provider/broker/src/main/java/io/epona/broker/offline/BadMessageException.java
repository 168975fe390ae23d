package io.epona.broker.offline;

/** Thrown when imported fields do not form a valid message. The text names the field and the reason. */
public final class BadMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    BadMessageException(String message) {
        super(message);
    }
}
