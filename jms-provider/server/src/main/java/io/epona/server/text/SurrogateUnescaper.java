package io.epona.server.text;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Replaces the escapes of surrogates in a JSON text with the characters. Exports of earlier builds have unpaired
 * surrogates in keys, which Jackson rejects if they are escaped. Not thread-safe.
 */
final class SurrogateUnescaper extends Reader {
    /** Also matches an escaped backslash, which starts no escape. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    private static final int ESCAPE_LENGTH = 6;

    private final Reader json;
    private final char[] buffer = new char[8192];
    private Reader unescaped = Reader.nullReader();
    /** The start of an escape that may continue in the next read. */
    private String held = "";

    SurrogateUnescaper(Reader json) {
        this.json = json;
    }

    static String unescape(String json) {
        if (json.indexOf('\\') < 0 || !json.contains("\\ud") && !json.contains("\\uD")) {
            return json;
        }
        return ESCAPE.matcher(json)
                .replaceAll(match ->
                        match.group(1) == null ? "$0" : Character.toString(HexFormat.fromHexDigits(match.group(1))));
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        int count = unescaped.read(target, offset, length);
        while (count < 0) {
            int added = json.read(buffer);
            if (added < 0 && held.isEmpty()) {
                return added;
            }
            String text = held + new String(buffer, 0, Math.max(0, added));
            int end = added < 0 ? text.length() : completeLength(text);
            held = text.substring(end);
            unescaped = new StringReader(unescape(text.substring(0, end)));
            count = unescaped.read(target, offset, length);
        }
        return count;
    }

    /** The length of the text without a last escape that may be incomplete. */
    private static int completeLength(String text) {
        int last = text.lastIndexOf('\\');
        int first = last;
        while (first > 0 && text.charAt(first - 1) == '\\') {
            first--;
        }
        boolean startsEscape = last >= 0 && (last - first) % 2 == 0;
        return startsEscape && text.length() - last < ESCAPE_LENGTH ? last : text.length();
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
