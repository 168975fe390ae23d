package io.epona.journal;

/**
 * Thrown when durable data is damaged or missing. A crash cannot cause this, so the operator must decide how to
 * proceed. No file was changed.
 */
public final class JournalCorruptException extends JournalOpenException {
    private static final long serialVersionUID = 1;

    private final String file;
    private final long offset;
    private final long position;

    /** @param reason constant text, key=value pairs may follow */
    public JournalCorruptException(String reason, String file, long offset, long position) {
        super("journal is corrupt: " + reason + " file=" + file + " offset=" + offset + " position=" + position);
        this.file = file;
        this.offset = offset;
        this.position = position;
    }

    /** Name of the damaged file, within the journal's directory. */
    public String file() {
        return file;
    }

    /** The file offset at which the damage was found. */
    public long offset() {
        return offset;
    }

    /** The log position at which the damage was found. */
    public long position() {
        return position;
    }
}
