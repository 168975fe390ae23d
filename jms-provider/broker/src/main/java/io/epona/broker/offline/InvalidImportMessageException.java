package io.epona.broker.offline;

/** Thrown when imported fields do not form a valid message. The text names the field and the reason. */
public final class InvalidImportMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidImportMessageException(String message) {
        super(message);
    }
}
