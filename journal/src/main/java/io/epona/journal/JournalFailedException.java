package io.epona.journal;

import java.io.IOException;

/** Thrown when a journal cannot continue, or cannot read a record. Records that it reported as durable still are. */
public final class JournalFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isDamage;

    public JournalFailedException(String message) {
        this(message, false);
    }

    private JournalFailedException(String message, boolean isDamage) {
        super(message);
        this.isDamage = isDamage;
    }

    public JournalFailedException(String message, Throwable cause) {
        super(message, cause);
        this.isDamage = false;
    }

    /** Creates the exception for a file that is readable but does not contain the record that was written. */
    public static JournalFailedException damage(String message) {
        return new JournalFailedException(message, true);
    }

    /** Whether this is {@linkplain #damage damage}: only that record is affected, and retrying will not help. */
    public boolean isDamage() {
        return isDamage;
    }

    /** Whether the file system has failed the read, so that a later attempt may succeed. */
    public boolean isReadError() {
        return getCause() instanceof IOException;
    }
}
