package io.epona.protocol.text;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the lines of a user's text file in UTF-8 or UTF-16, with or without the byte-order mark that Notepad and
 * PowerShell write. Legacy code pages are rejected, because they cannot be identified. Reads only what is available, so
 * it also works on an interactive stream. Not thread-safe.
 */
public final class TextLineReader implements Closeable {
    private static final int END = -1;
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char REPLACEMENT = '\uFFFD';
    private static final int BYTE = 0xFF;

    private final InputStream input;
    private final String source;
    private final byte[] buffer = new byte[8192];
    private int position;
    private int limit;

    /** Null before the first line. */
    private Charset charset;

    private byte[] line = new byte[256];
    private int length;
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
        try (TextLineReader lines = of(file)) {
            List<String> all = new ArrayList<>();
            for (String line = lines.next(); line != null; line = lines.next()) {
                all.add(line);
            }
            return all;
        }
    }

    /**
     * The next line without its terminator, or null at the end.
     *
     * @throws UTFDataFormatException if it is neither UTF-8 nor UTF-16; the message names the line
     */
    public String next() throws IOException {
        return next(Integer.MAX_VALUE);
    }

    /**
     * Like {@link #next()}, but returns a long line in parts; see {@link #isInLine}.
     *
     * @param partLength the number of bytes from which a part ends at the next ASCII character
     */
    public String next(int partLength) throws IOException {
        if (charset == null) {
            charset = detect();
        }
        int character = read();
        if (isAfterReturn && character == '\n') {
            character = read();
        }
        isAfterReturn = false;
        if (character == END && !isInLine) {
            return null;
        }
        boolean isFileStart = number == 0;
        number += isInLine ? 0 : 1;
        isInLine = false;
        length = 0;
        while (!isInLine && character != END && character != '\n' && character != '\r') {
            add(character);
            isInLine = length >= partLength && character <= Byte.MAX_VALUE;
            character = isInLine ? character : read();
        }
        isAfterReturn = character == '\r';
        String text = text();
        return isFileStart && text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    }

    /** Whether the next part continues the line of the last one. */
    public boolean isInLine() {
        return isInLine;
    }

    private String text() throws IOException {
        String text = new String(line, 0, length, charset);
        if (text.indexOf(REPLACEMENT) >= 0) {
            byte[] again = text.getBytes(charset);
            if (!Arrays.equals(again, 0, again.length, line, 0, length)) {
                throw notText();
            }
        }
        return text;
    }

    private UTFDataFormatException notText() {
        return new UTFDataFormatException(
                "text is not " + charset + ", save it as UTF-8: " + source + " line=" + number);
    }

    /** Reads one code unit: a byte in UTF-8, or two bytes in UTF-16. */
    private int read() throws IOException {
        if (!require(1)) {
            return END;
        } else if (charset == StandardCharsets.UTF_8) {
            return buffer[position++] & BYTE;
        } else if (!require(2)) {
            number++;
            throw notText();
        }
        int first = buffer[position++] & BYTE;
        int second = buffer[position++] & BYTE;
        return charset == StandardCharsets.UTF_16BE ? first << 8 | second : second << 8 | first;
    }

    private void add(int character) {
        if (length + 2 > line.length) {
            line = Arrays.copyOf(line, line.length * 2);
        }
        if (charset != StandardCharsets.UTF_8) {
            boolean isHighFirst = charset == StandardCharsets.UTF_16BE;
            line[length++] = (byte) (isHighFirst ? character >> 8 : character);
            line[length++] = (byte) (isHighFirst ? character : character >> 8);
        } else {
            line[length++] = (byte) character;
        }
    }

    /**
     * UTF-16 starts with a byte-order mark or, nearly always, with an ASCII character, one of whose bytes is zero.
     * Waits for a second byte only if the first is not a newline.
     */
    private Charset detect() throws IOException {
        if (!require(1) || buffer[position] == '\n' || !require(2)) {
            return StandardCharsets.UTF_8;
        }
        int first = buffer[position] & BYTE;
        int second = buffer[position + 1] & BYTE;
        boolean isLow = first == 0xFF && second == 0xFE || first != 0 && second == 0;
        boolean isHigh = first == 0xFE && second == 0xFF || first == 0 && second != 0;
        if (isLow) {
            return StandardCharsets.UTF_16LE;
        }
        return isHigh ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    /** Blocks until this many bytes are buffered; returns false if the input ends first. */
    private boolean require(int count) throws IOException {
        if (limit - position >= count) {
            return true;
        }
        System.arraycopy(buffer, position, buffer, 0, limit - position);
        limit -= position;
        position = 0;
        while (limit < count) {
            int read = readInput();
            if (read < 0) {
                return false;
            }
            limit += read;
        }
        return true;
    }

    private int readInput() throws IOException {
        try {
            return input.read(buffer, limit, buffer.length - limit);
        } catch (IOException e) {
            throw new IOException("cannot read: " + source + " cause=" + e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
