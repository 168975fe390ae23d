package io.epona.jms.message;

import io.epona.protocol.text.Utf8;
import java.util.Arrays;

/**
 * Converts between strings and UTF-8, and remembers the last text of each numbered slot. Consecutive messages mostly
 * have the same destination, type and property names, which are thus converted once.
 *
 * <p>Thread-safe, because properties are decoded by whichever thread reads them. Entries are immutable, so a race can
 * only repeat a conversion.
 */
final class RecentTexts {
    /** A longer text is not kept, which bounds the memory of a session. */
    private static final int MAX_LENGTH = 256;

    private final Entry[] entries;

    private record Entry(String text, byte[] encoded) {}

    /** @param slots the texts of slots from this number on are not kept */
    RecentTexts(int slots) {
        entries = new Entry[slots];
    }

    /** Returns null for null. The caller must not modify the array. */
    byte[] encode(int slot, String text) {
        if (text == null) {
            return null;
        }
        Entry last = last(slot);
        if (last != null && last.text.equals(text)) {
            return last.encoded;
        }
        byte[] encoded = Utf8.encode(text);
        if (isKept(slot, encoded.length)) {
            entries[slot] = new Entry(text, encoded);
        }
        return encoded;
    }

    /** An instance that decodes must not also encode: malformed UTF-8 does not round-trip. */
    String decode(int slot, byte[] array, int offset, int length) {
        Entry last = last(slot);
        if (last != null && Arrays.equals(last.encoded, 0, last.encoded.length, array, offset, offset + length)) {
            return last.text;
        }
        String text = Utf8.decode(array, offset, length);
        if (isKept(slot, length)) {
            entries[slot] = new Entry(text, Arrays.copyOfRange(array, offset, offset + length));
        }
        return text;
    }

    private Entry last(int slot) {
        return slot < entries.length ? entries[slot] : null;
    }

    private boolean isKept(int slot, int length) {
        return slot < entries.length && length <= MAX_LENGTH;
    }
}
