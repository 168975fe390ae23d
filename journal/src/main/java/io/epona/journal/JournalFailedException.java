package io.epona.journal;

/** A journal cannot go on, or cannot give back what was appended to it. What it called durable before still is. */
public final class JournalFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isDamage;

    /** A failure without a cause of its own. */
    public JournalFailedException(String message) {
        this(message, false);
    }

    private JournalFailedException(String message, boolean isDamage) {
        super(message);
        this.isDamage = isDamage;
    }

    /** A failure for a reason that the system gave. */
    public JournalFailedException(String message, Throwable cause) {
        super(message, cause);
        this.isDamage = false;
    }

    /** The file could be read, but does not hold the record that was written there. */
    public static JournalFailedException damage(String message) {
        return new JournalFailedException(message, true);
    }

    /** Whether it is such {@linkplain #damage damage}: only that record is affected, and to read it again will not help. */
    public boolean isDamage() {
        return isDamage;
    }
}
