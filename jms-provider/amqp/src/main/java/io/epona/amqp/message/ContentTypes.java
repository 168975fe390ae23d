package io.epona.amqp.message;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Tells from a content type what a data section holds. */
final class ContentTypes {
    static final String BYTES = "application/octet-stream";
    static final String SERIALIZED_OBJECT = "application/x-java-serialized-object";

    private static final String CHARSET = "charset=";

    /** RFC 6838 allows 255 characters before the parameters. */
    private static final int MAX_LENGTH = 1024;

    private static final Set<String> TEXTUAL = Set.of(
            "application/json",
            "application/xml",
            "application/xml-dtd",
            "application/javascript",
            "application/ecmascript");

    private static final Set<String> COMPRESSIONS =
            Set.of("gzip", "x-gzip", "deflate", "compress", "br", "zstd", "lz4", "snappy");

    /** Looked up here, because the JDK searches the class path whenever it is asked for an unknown name. */
    private static final Map<String, Charset> CHARSETS = charsetsByName();

    private ContentTypes() {}

    /** The charset of a textual type, UTF-8 by default; null for any other type, and for an unknown charset. */
    static Charset charsetOf(String contentType) {
        if (contentType == null || contentType.length() > MAX_LENGTH) {
            return null;
        }
        String[] parts = contentType.toLowerCase(Locale.ROOT).split(";", -1);
        if (!isTextual(parts[0].trim())) {
            return null;
        }
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].trim();
            if (parameter.startsWith(CHARSET)) {
                return CHARSETS.get(parameter.substring(CHARSET.length()).replace("\"", ""));
            }
        }
        return StandardCharsets.UTF_8;
    }

    /** Whether a content encoding compresses. Some clients put a charset there. */
    static boolean isCompression(String encoding) {
        return COMPRESSIONS.contains(encoding.toLowerCase(Locale.ROOT));
    }

    private static boolean isTextual(String type) {
        return type.startsWith("text/")
                || TEXTUAL.contains(type)
                || type.startsWith("application/") && (type.endsWith("+xml") || type.endsWith("+json"));
    }

    private static Map<String, Charset> charsetsByName() {
        Map<String, Charset> charsets = new HashMap<>();
        for (Charset charset : Charset.availableCharsets().values()) {
            charsets.put(charset.name().toLowerCase(Locale.ROOT), charset);
            charset.aliases().forEach(alias -> charsets.put(alias.toLowerCase(Locale.ROOT), charset));
        }
        return Map.copyOf(charsets);
    }
}
