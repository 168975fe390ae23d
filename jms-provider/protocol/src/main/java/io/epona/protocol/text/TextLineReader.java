package io.epona.protocol.text;

import io.epona.shaded.org.apache.commons.io.ByteOrderMark;
import io.epona.shaded.org.apache.commons.io.input.BOMInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.io.UTFDataFormatException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Reads the lines of a user's text, which is UTF-8 unless a byte order mark says UTF-16. Returns each line as soon as
 * it has arrived, so it also works on an interactive stream. Not thread-safe.
 */
public final class TextLineReader implements Closeable {
    private static final int MARK_LENGTH = ByteOrderMark.UTF_8.length();

    /**
     * Replaces malformed input, and cannot result from any other. An exception from the decoder would discard the valid
     * lines in its buffer.
     */
    private static final String UNPAIRED_SURROGATE = Character.toString(Character.MIN_LOW_SURROGATE);

    private final InputStream input;
    private final String source;
    private final char[] buffer = new char[8192];
    /** The buffer's content. A string has the fastest searches. */
    private String text = "";

    private int position;
    /** The first line feed from {@link #position} on, or the text's length; stale if it is less than the position. */
    private int nextFeed;
    /** Likewise, the first carriage return. */
    private int nextReturn;

    /** Null before the first line. */
    private Reader reader;

    private Charset charset;
    private long number;
    private boolean isAfterReturn;
    private boolean isInLine;

    /** @param source describes the input in exceptions, such as {@code file=users.txt} */
    public TextLineReader(InputStream input, String source) {
        this.input = input;
        this.source = source;
    }

    /** The lines of a file. */
    public static TextLineReader of(Path file) throws IOException {
        return new TextLineReader(Files.newInputStream(file), "file=" + file);
    }

    /** All lines of a file. */
    public static List<String> all(Path file) throws IOException {
        return of(file).readAll();
    }

    /** All lines of a file whose content has been read. */
    public static List<String> all(Path file, byte[] content) throws IOException {
        return new TextLineReader(new ByteArrayInputStream(content), "file=" + file).readAll();
    }

    private List<String> readAll() throws IOException {
        try (this) {
            List<String> all = new ArrayList<>();
            for (String line = next(); line != null; line = next()) {
                all.add(line);
            }
            return all;
        }
    }

    /**
     * The next line without its terminator, or null at the end.
     *
     * @throws UTFDataFormatException if it is in another encoding or has a NUL; the message names the line
     */
    public String next() throws IOException {
        return next(Integer.MAX_VALUE);
    }

    /**
     * Like {@link #next()}, but returns a long line in parts; see {@link #isInLine}.
     *
     * @param partLength the number of characters from which a part may end; it never ends inside a surrogate pair
     */
    public String next(int partLength) throws IOException {
        if (isAfterReturn && fill() && text.charAt(position) == '\n') {
            position++;
        }
        isAfterReturn = false;
        if (!isInLine && !fill()) {
            return null;
        }
        number += isInLine ? 0 : 1;
        isInLine = false;
        StringJoiner line = new StringJoiner("");
        while (!isInLine && fill()) {
            int start = position;
            nextFeed = nextFeed < start ? find('\n') : nextFeed;
            nextReturn = nextReturn < start ? find('\r') : nextReturn;
            position = Math.min(nextFeed, nextReturn);
            line.add(text.substring(start, position));
            if (position < text.length()) {
                isAfterReturn = position++ == nextReturn;
                break;
            }
            isInLine = line.length() >= partLength && !Character.isHighSurrogate(text.charAt(position - 1));
        }
        return requireText(line.toString());
    }

    private int find(char terminator) {
        int index = text.indexOf(terminator, position);
        return index < 0 ? text.length() : index;
    }

    /** Whether the next part continues the line of the last one. */
    public boolean isInLine() {
        return isInLine;
    }

    private String requireText(String line) throws UTFDataFormatException {
        String problem;
        if (line.indexOf('\0') >= 0) {
            problem = "text has a NUL character, as UTF-16 without a byte order mark does";
        } else if (!Utf8.isWellFormed(line)) {
            problem = "text is not " + charset;
        } else {
            return line;
        }
        throw new UTFDataFormatException(problem + ", save it as UTF-8: " + source + " line=" + number);
    }

    /** Blocks until a character is buffered; returns false if the input ends first. */
    private boolean fill() throws IOException {
        if (position == text.length()) {
            try {
                reader = reader == null ? open() : reader;
                text = new String(buffer, 0, Math.max(0, reader.read(buffer)));
                position = 0;
                nextFeed = -1;
                nextReturn = -1;
            } catch (IOException e) {
                throw new IOException("cannot read: " + source + " cause=" + e.getMessage());
            }
        }
        return position < text.length();
    }

    private Reader open() throws IOException {
        BOMInputStream start = BOMInputStream.builder()
                .setByteArray(startOfFirstLine())
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        charset = start.hasBOM() ? Charset.forName(start.getBOMCharsetName()) : StandardCharsets.UTF_8;
        InputStream rest = new FilterInputStream(input) {
            @Override
            public void close() {
                // The sequence would close the input at its end, but the caller may read it again.
            }
        };
        return new InputStreamReader(
                new SequenceInputStream(new ByteArrayInputStream(start.readAllBytes()), rest),
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(UNPAIRED_SURROGATE));
    }

    /** Given the input itself, a {@link BOMInputStream} would hold back a short first line until more is typed. */
    private byte[] startOfFirstLine() throws IOException {
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        int next = 0;
        while (start.size() < MARK_LENGTH && next != '\n' && (next = input.read()) >= 0) {
            start.write(next);
        }
        return start.toByteArray();
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
