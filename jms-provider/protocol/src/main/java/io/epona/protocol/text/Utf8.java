package io.epona.protocol.text;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Lossless UTF-8 for strings on the wire and in the journal. The JDK replaces an unpaired surrogate with {@code '?'};
 * this class encodes it in three bytes like any other code point (WTF-8), so that it round-trips. Other decoders read
 * U+FFFD instead.
 */
public final class Utf8 {
    private static final char REPLACEMENT = '\uFFFD';
    /**
     * The first byte of an encoded surrogate. The second is at least {@link #HALF_SECOND}, which valid UTF-8 never has
     * there.
     */
    private static final byte HALF_FIRST = (byte) 0xED;

    private static final int HALF_SECOND = 0xA0;
    private static final int HALF_LENGTH = 3;

    private Utf8() {}

    /** Encodes a string. */
    public static byte[] encode(String text) {
        return isWellFormed(text) ? text.getBytes(StandardCharsets.UTF_8) : encodeWithSurrogates(text);
    }

    /** Whether all surrogates are paired. */
    public static boolean isWellFormed(String text) {
        // The JIT compiler eliminates this loop for a Latin-1 string, but only while nothing else changes its index.
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return isWellFormedFrom(text, i);
            }
        }
        return true;
    }

    private static boolean isWellFormedFrom(String text, int start) {
        for (int i = start; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (isUnpairedSurrogate(text, i)) {
                    return false;
                }
                i++;
            }
        }
        return true;
    }

    /** Whether a surrogate that does not end a pair is unpaired. */
    private static boolean isUnpairedSurrogate(String text, int index) {
        boolean isPair =
                index + 1 < text.length() && Character.isSurrogatePair(text.charAt(index), text.charAt(index + 1));
        return !isPair;
    }

    private static byte[] encodeWithSurrogates(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length() + HALF_LENGTH);
        int wholeStart = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isSurrogate(c)) {
                continue;
            } else if (!isUnpairedSurrogate(text, i)) {
                i++;
                continue;
            }
            bytes.writeBytes(text.substring(wholeStart, i).getBytes(StandardCharsets.UTF_8));
            bytes.write(HALF_FIRST);
            bytes.write(0x80 | c >> 6 & 0x3F);
            bytes.write(0x80 | c & 0x3F);
            wholeStart = i + 1;
        }
        bytes.writeBytes(text.substring(wholeStart).getBytes(StandardCharsets.UTF_8));
        return bytes.toByteArray();
    }

    /** The longest prefix of whole code points that {@link #encode} turns into at most this many bytes. */
    public static String truncate(String text, int maxLength) {
        if (text.length() <= maxLength / HALF_LENGTH) {
            return text;
        }
        int length = 0;
        int index = 0;
        while (index < text.length()) {
            int point = text.codePointAt(index);
            length += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
            if (length > maxLength) {
                break;
            }
            index += Character.charCount(point);
        }
        return text.substring(0, index);
    }

    /** Decodes bytes; malformed input becomes U+FFFD. */
    public static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /** Decodes a range of bytes; malformed input becomes U+FFFD. */
    public static String decode(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        return text.indexOf(REPLACEMENT) < 0 ? text : decodeWithSurrogates(bytes, offset, length);
    }

    /** Decodes bytes, or returns null unless {@link #encode} would produce exactly these. */
    public static String decodeExactly(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        text = decodeWithSurrogates(bytes, 0, bytes.length);
        return Arrays.equals(bytes, encode(text)) ? text : null;
    }

    private static String decodeWithSurrogates(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int wholeStart = offset;
        StringBuilder text = new StringBuilder(length);
        for (int i = offset; i <= end - HALF_LENGTH; i++) {
            if (isUnpairedSurrogate(bytes, i)) {
                text.append(new String(bytes, wholeStart, i - wholeStart, StandardCharsets.UTF_8));
                text.append((char) (0xD000 | (bytes[i + 1] & 0x3F) << 6 | bytes[i + 2] & 0x3F));
                wholeStart = i + HALF_LENGTH;
                i = wholeStart - 1;
            }
        }
        return text.append(new String(bytes, wholeStart, end - wholeStart, StandardCharsets.UTF_8))
                .toString();
    }

    private static boolean isUnpairedSurrogate(byte[] bytes, int index) {
        int second = bytes[index + 1] & 0xFF;
        int third = bytes[index + 2] & 0xFF;
        return bytes[index] == HALF_FIRST && second >= HALF_SECOND && second < 0xC0 && third >= 0x80 && third < 0xC0;
    }
}
