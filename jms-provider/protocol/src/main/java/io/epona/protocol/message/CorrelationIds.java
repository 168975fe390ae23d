package io.epona.protocol.message;

import io.epona.protocol.text.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Converts correlation ids between bytes and text without loss, since a responder copies the text into its reply. Bytes
 * that are not UTF-8 take the form that the AMQP JMS mapping gives a binary id.
 */
public final class CorrelationIds {
    /** Followed by upper-case hexadecimal digits. */
    public static final String BINARY_PREFIX = "ID:AMQP_BINARY:";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private CorrelationIds() {}

    public static String toText(byte[] id) {
        // Unlike Utf8, the JDK does not take bytes for unpaired surrogates, which other clients could not copy.
        String text = new String(id, StandardCharsets.UTF_8);
        boolean isText = Arrays.equals(id, text.getBytes(StandardCharsets.UTF_8)) && !isHexadecimal(text);
        return isText ? text : toHexadecimal(id);
    }

    /** The form that any bytes can take. */
    public static String toHexadecimal(byte[] id) {
        return BINARY_PREFIX + HEX.formatHex(id);
    }

    /** The inverse of both. */
    public static byte[] toBytes(String id) {
        return isHexadecimal(id) ? HEX.parseHex(id, BINARY_PREFIX.length(), id.length()) : Utf8.encode(id);
    }

    /** Whether a text has the form of {@link #toHexadecimal}. */
    public static boolean isHexadecimal(String id) {
        return id.startsWith(BINARY_PREFIX)
                && (id.length() - BINARY_PREFIX.length()) % 2 == 0
                && id.chars().skip(BINARY_PREFIX.length()).allMatch(HexFormat::isHexDigit);
    }
}
