package io.epona.tools.transfer;

/**
 * Thrown when imported fields are invalid, or contradict what the target has. The text names the field and the reason.
 */
public final class InvalidImportException extends Exception {
    private static final long serialVersionUID = 1L;

    public InvalidImportException(String message) {
        super(message);
    }
}
