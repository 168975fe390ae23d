package io.epona.server.journal;

import io.epona.protocol.text.TextLineReader;
import io.epona.server.text.JsonObjectParser;
import io.epona.server.text.JsonWriter;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.InvalidImportException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UTFDataFormatException;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.exc.StreamReadException;

/** Parses the JSON lines of an export file. Confined to one thread. */
final class ExportFileReader {
    /** A longer line is parsed as it is read: escapes can make it six times as long as its message. */
    private static final int PART_LENGTH = 64 * 1024;

    private final JsonObjectParser json = new JsonObjectParser();
    private final TextLineReader lines;
    private final long fromLine;
    private final boolean isMessagesOnly;
    private long lineNumber;
    private long version;
    private Map<String, Object> end;

    ExportFileReader(TextLineReader lines, long fromLine, boolean isMessagesOnly) {
        this.lines = lines;
        this.fromLine = fromLine;
        this.isMessagesOnly = isMessagesOnly;
    }

    /** Returns the number of the last line read, starting at 1. */
    long lineNumber() {
        return lineNumber;
    }

    /** The version in the header; 0 until a valid header has been read. */
    long version() {
        return version;
    }

    /** Whether only the messages of queues and subscriptions are returned. */
    boolean isMessagesOnly() {
        return isMessagesOnly || version == ExportFile.MESSAGES_VERSION;
    }

    /** The last entry of the file; empty in version 1, or if it has not been read yet. */
    Map<String, Object> end() {
        return end == null ? Map.of() : end;
    }

    /** The kind of an entry that {@link #next} has returned; null for a message. */
    String recordOf(Map<String, Object> entry) {
        return version == ExportFile.MESSAGES_VERSION
                ? null
                : Objects.toString(entry.get(ExportedBrokerState.RECORD), null);
    }

    /**
     * Reads the next entry that is not skipped.
     *
     * @return as {@link JsonObjectParser#parse}; null at the end of the input
     * @throws InvalidImportException if the header or the line is invalid, or the file is truncated
     */
    Map<String, Object> next() throws IOException, InvalidImportException {
        if (version == 0) {
            readHeader();
        }
        for (Map<String, Object> entry = nextObject(); entry != null; entry = nextObject()) {
            if (end != null) {
                throw new InvalidImportException("input continues after the end record; import one export at a time");
            } else if (ExportFile.END.equals(recordOf(entry))) {
                end = entry;
            } else if (isWanted(entry)) {
                return entry;
            }
        }
        if (end == null && version != ExportFile.MESSAGES_VERSION) {
            throw truncated();
        }
        return null;
    }

    /** Like {@link #next}, but returns only messages. */
    Map<String, Object> nextMessage() throws IOException, InvalidImportException {
        Map<String, Object> entry = next();
        while (entry != null && recordOf(entry) != null) {
            entry = next();
        }
        return entry;
    }

    private boolean isWanted(Map<String, Object> entry) {
        if (recordOf(entry) != null) {
            return !isMessagesOnly;
        }
        boolean isQueued = entry.get("branch") == null && !Boolean.TRUE.equals(entry.get("consumed"));
        return lineNumber >= fromLine && (isQueued || !isMessagesOnly);
    }

    private void readHeader() throws IOException, InvalidImportException {
        Map<String, Object> header = nextObject();
        if (header == null
                || !"messages".equals(header.get("epona"))
                || !(header.get("version") instanceof Long found)) {
            throw new InvalidImportException("input is not an export, expected the header "
                    + JsonWriter.of(new ExportFile.Header(ExportFile.VERSION)));
        } else if (found < ExportFile.MESSAGES_VERSION || found > ExportFile.VERSION) {
            throw new InvalidImportException(
                    "unsupported export version: version=" + found + " known=" + ExportFile.VERSION);
        }
        version = found;
        // These lines may be invalid: an import of version 1 stops at such a line, and is continued after it.
        while (version == ExportFile.MESSAGES_VERSION && lineNumber + 1 < fromLine && nextLine() != null) {
            continue;
        }
    }

    private Map<String, Object> nextObject() throws IOException, InvalidImportException {
        String problem;
        try {
            String line = nextLine();
            while (line != null && line.isBlank()) {
                line = lines.isInLine() ? lines.next(PART_LENGTH) : nextLine();
            }
            return line == null ? null : lines.isInLine() ? json.parse(new LongLine(line)) : json.parse(line);
        } catch (StreamReadException e) {
            problem = "line is not JSON: column=" + e.getLocation().getColumnNr() + " cause=" + e.getOriginalMessage();
        } catch (UTFDataFormatException e) {
            problem = e.getMessage();
        }
        throw version > ExportFile.MESSAGES_VERSION && end == null && isAtEnd()
                ? truncated()
                : new InvalidImportException(problem);
    }

    private boolean isAtEnd() throws IOException {
        try {
            skipRestOfLine();
            return lines.next(PART_LENGTH) == null;
        } catch (UTFDataFormatException _) {
            return false;
        }
    }

    private static InvalidImportException truncated() {
        return new InvalidImportException(
                "export is truncated, its last line is not {\"record\":\"end\"}; export or copy"
                        + " it again or, to import the rest, remove any incomplete line and append that one");
    }

    /** Returns the first part of the next line, null at the end. */
    private String nextLine() throws IOException {
        skipRestOfLine();
        lineNumber++;
        return lines.next(PART_LENGTH);
    }

    private void skipRestOfLine() throws IOException {
        while (lines.isInLine()) {
            lines.next(PART_LENGTH);
        }
    }

    /** The current line, read in parts. */
    private final class LongLine extends Reader {
        private StringReader part;

        LongLine(String firstPart) {
            part = new StringReader(firstPart);
        }

        @Override
        public int read(char[] target, int offset, int length) throws IOException {
            int count = part.read(target, offset, length);
            while (count < 0 && lines.isInLine()) {
                part = new StringReader(lines.next(PART_LENGTH));
                count = part.read(target, offset, length);
            }
            return count;
        }

        @Override
        public void close() {
            // The file stays open for the next line.
        }
    }
}
