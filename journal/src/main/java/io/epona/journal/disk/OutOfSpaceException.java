package io.epona.journal.disk;

import java.io.IOException;
import java.util.Locale;

/** A write found no disk space. Unlike a failed fsync it has lost nothing, and may be repeated. */
public final class OutOfSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * A failed write counts as out of space if less than this is free: such a write first fills nearly all that is
     * left.
     */
    private static final long NO_SPACE = 16 * 1024;

    public OutOfSpaceException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether a failure, which may be null, says that it is for lack of space. Java has only the message to tell. */
    public static boolean isCauseOf(IOException failure) {
        String message =
                failure == null ? "" : String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return failure instanceof OutOfSpaceException
                || message.contains("no space left")
                || message.contains("quota exceeded")
                || message.contains("not enough space");
    }

    /**
     * Returns the failure of a write as this type if it is for lack of space, otherwise unchanged. The message may be in
     * another language, so a disk without free space counts too.
     */
    public static IOException classify(IOException failure, StorageDirectory directory) {
        try {
            boolean isOutOfSpace = isCauseOf(failure) || directory.usableSpace() < NO_SPACE;
            return isOutOfSpace ? new OutOfSpaceException(failure.getMessage(), failure) : failure;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return failure;
        }
    }
}
