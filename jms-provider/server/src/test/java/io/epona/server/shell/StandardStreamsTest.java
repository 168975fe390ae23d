package io.epona.server.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StandardStreamsTest {
    /** The short listing fails when it is closed, the long one while it is printed. */
    @ParameterizedTest
    @ValueSource(longs = {1, Long.MAX_VALUE})
    void shouldEndAListingWhoseOutputFails(long lineCount) throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        StandardStreams streams = new StandardStreams(InputStream.nullInputStream(), closed);

        UncheckedIOException e = assertThrows(UncheckedIOException.class, () -> {
            try (PrintWriter out = streams.bufferedOut()) {
                for (long i = 0; i < lineCount; i++) {
                    out.println(i);
                }
            }
        });

        assertEquals("cannot write to standard output: cause=Stream closed", e.getMessage());
    }
}
