package io.epona.journal;

/** Thrown when another process, or another journal in this process, has locked the directory. */
public final class JournalLockedException extends JournalOpenException {
    private static final long serialVersionUID = 1;

    JournalLockedException(String message, Throwable cause) {
        super(message, cause);
    }
}
