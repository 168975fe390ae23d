package io.epona.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes a JWT by its form, since most clients can send one only in the field for a password. Verifies nothing. */
public final class BearerToken {
    /** Three Base64URL parts, or the five of an encrypted token. */
    private static final Pattern PARTS = Pattern.compile("(?<![\\w-])([\\w-]++)(?:\\.[\\w-]*+={0,2}){2,4}");

    private BearerToken() {}

    /** Returns the token in a text, without what a script may have left around it: a line end, quotes or "Bearer". */
    public static Optional<String> find(String text) {
        Matcher parts = PARTS.matcher(text);
        while (parts.find()) {
            if (isHeader(parts.group(1))) {
                return Optional.of(parts.group());
            }
        }
        return Optional.empty();
    }

    /** Whether a text has a token. */
    public static boolean isIn(String text) {
        return find(text).isPresent();
    }

    private static boolean isHeader(String part) {
        if (part.length() % 4 == 1) {
            return false;
        }
        String json = new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8);
        return json.stripLeading().startsWith("{") && json.contains("\"alg\"");
    }
}
