package io.epona.server.text;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Text that is generated while it is written, so that it is never in memory as a whole. It can be written repeatedly.
 */
@FunctionalInterface
public interface LazilyGeneratedText {
    /** @throws IOException only if the sink does */
    void writeTo(TextSink out) throws IOException;

    static LazilyGeneratedText of(String text) {
        return out -> out.write(text);
    }

    /** The whole text as one string. */
    static String join(LazilyGeneratedText text) {
        StringBuilder whole = new StringBuilder();
        try {
            text.writeTo((part, offset, length) -> whole.append(part, offset, offset + length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return whole.toString();
    }

    /** The number of UTF-16 code units; generates the text to count them. */
    default long length() throws IOException {
        long[] count = {0};
        writeTo((_, _, length) -> count[0] += length);
        return count[0];
    }

    /** The first {@code limit} UTF-16 code units. */
    default LazilyGeneratedText truncate(int limit) {
        return out -> {
            int[] remaining = {limit};
            writeTo((part, offset, length) -> {
                int count = Math.min(length, remaining[0]);
                if (count > 0) {
                    remaining[0] -= count;
                    out.write(part, offset, count);
                }
            });
        };
    }
}
