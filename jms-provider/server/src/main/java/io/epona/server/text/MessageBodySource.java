package io.epona.server.text;

import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** Supplies message bodies from a file, from standard input or from a generator. Confined to one thread. */
public interface MessageBodySource extends AutoCloseable {
    /**
     * Returns the next body.
     *
     * @return null after the last one
     * @throws IOException if the input cannot be read, or is in an unsupported encoding
     */
    String next() throws IOException;

    @Override
    void close() throws IOException;

    /** The lines of a file. */
    static MessageBodySource file(Path file) throws IOException {
        return lines(TextLineReader.of(file));
    }

    /** The lines of standard input, which may be endless. */
    static MessageBodySource input(InputStream input) {
        return lines(new TextLineReader(input, "from=standardInput"));
    }

    private static MessageBodySource lines(TextLineReader lines) {
        return new MessageBodySource() {
            @Override
            public String next() throws IOException {
                return lines.next();
            }

            @Override
            public void close() throws IOException {
                lines.close();
            }
        };
    }

    /** Generates {@code count} bodies of the given length, each starting with its sequence number. */
    static MessageBodySource generated(long count, int length) {
        String filling = "x".repeat(length);
        return new MessageBodySource() {
            private long made;

            @Override
            public String next() {
                if (made == count) {
                    return null;
                }
                String number = ++made + " ";
                return (number + filling).substring(0, length);
            }

            @Override
            public void close() {
                // There is nothing to close.
            }
        };
    }
}
