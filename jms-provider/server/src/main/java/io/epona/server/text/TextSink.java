package io.epona.server.text;

import java.io.IOException;

/** Receives text in parts. A {@link java.io.Writer} is one: {@code writer::write}. */
@FunctionalInterface
public interface TextSink {
    void write(String text, int offset, int length) throws IOException;

    default void write(String text) throws IOException {
        write(text, 0, text.length());
    }
}
