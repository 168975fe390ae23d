package io.epona.journal;

/**
 * Thrown when a journal cannot be opened, for a reason that the operator can investigate. No file was changed or
 * deleted.
 */
public class JournalOpenException extends Exception {
    private static final long serialVersionUID = 1;

    JournalOpenException(String message) {
        super(message);
    }

    public JournalOpenException(String message, Throwable cause) {
        super(message, cause);
    }
}
