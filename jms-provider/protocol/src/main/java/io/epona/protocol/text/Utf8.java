package io.epona.protocol.text;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Text as it travels and is stored: UTF-8. A Java string may also hold half of a surrogate pair, which UTF-8 has no place
 * for and the JDK replaces by {@code '?'}. Here it gets the three bytes that its number would have as a character, so that
 * it comes back as it was. Whoever does not know that form reads U+FFFD instead.
 */
public final class Utf8 {
    private static final char REPLACEMENT = '\uFFFD';
    /** The first byte of each half; its second one is at least {@link #HALF_SECOND}, which no character has after this. */
    private static final byte HALF_FIRST = (byte) 0xED;

    private static final int HALF_SECOND = 0xA0;
    private static final int HALF_LENGTH = 3;

    private Utf8() {}

    /** The bytes of a text. */
    public static byte[] encode(String text) {
        return isWhole(text) ? text.getBytes(StandardCharsets.UTF_8) : encodeHalves(text);
    }

    /**
     * Whether every surrogate stands in a pair. For a string that the JVM keeps in one byte a character, the compiler sees
     * that there are none, and nothing is left of the loop.
     */
    public static boolean isWhole(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (isHalf(text, i)) {
                    return false;
                }
                i++;
            }
        }
        return true;
    }

    /** Whether a surrogate, which does not end a pair, begins none either. */
    private static boolean isHalf(String text, int index) {
        boolean isPair =
                index + 1 < text.length() && Character.isSurrogatePair(text.charAt(index), text.charAt(index + 1));
        return !isPair;
    }

    private static byte[] encodeHalves(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length() + HALF_LENGTH);
        int wholeStart = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isSurrogate(c)) {
                continue;
            } else if (!isHalf(text, i)) {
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

    /** The text of bytes; U+FFFD stands for what is none. */
    public static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /** The text of bytes; U+FFFD stands for what is none. */
    public static String decode(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        return text.indexOf(REPLACEMENT) < 0 ? text : decodeHalves(bytes, offset, length);
    }

    /** The text of bytes, null if they are not exactly what {@link #encode} makes of one. */
    public static String decodeExactly(byte[] bytes) {
        String text = decode(bytes);
        return Arrays.equals(bytes, encode(text)) ? text : null;
    }

    private static String decodeHalves(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int wholeStart = offset;
        StringBuilder text = new StringBuilder(length);
        for (int i = offset; i <= end - HALF_LENGTH; i++) {
            if (isHalf(bytes, i)) {
                text.append(new String(bytes, wholeStart, i - wholeStart, StandardCharsets.UTF_8));
                text.append((char) (0xD000 | (bytes[i + 1] & 0x3F) << 6 | bytes[i + 2] & 0x3F));
                wholeStart = i + HALF_LENGTH;
                i = wholeStart - 1;
            }
        }
        return text.append(new String(bytes, wholeStart, end - wholeStart, StandardCharsets.UTF_8))
                .toString();
    }

    private static boolean isHalf(byte[] bytes, int index) {
        int second = bytes[index + 1] & 0xFF;
        int third = bytes[index + 2] & 0xFF;
        return bytes[index] == HALF_FIRST && second >= HALF_SECOND && second < 0xC0 && third >= 0x80 && third < 0xC0;
    }
}
