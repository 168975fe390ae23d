package io.epona.bridge.provider;

import jakarta.jms.JMSException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Decodes the strings of properties and map bodies. Classic's client writes them in Java's modified UTF-8 but reads
 * them as standard UTF-8, which garbles NUL and supplementary characters such as emoji.
 */
final class ClassicStrings {
    private static final String REPLACEMENT = "\uFFFD";
    private static final Charset CESU_8 = Charset.forName("CESU-8");

    private ClassicStrings() {}

    /**
     * The right values of those entries that the client garbles.
     *
     * @param stored the client's own map, whose strings are still encoded
     */
    static Map<String, Object> corrections(Object stored) throws JMSException {
        Map<String, Object> corrections = new HashMap<>();
        for (Map.Entry<?, ?> entry : ((Map<?, ?>) stored).entrySet()) {
            Object value = entry.getValue();
            if (value != null
                    && value.getClass().getSimpleName().equals("UTF8Buffer")
                    && value.toString().contains(REPLACEMENT)) {
                String text = decode((byte[]) Reflection.call(value, "toByteArray"));
                if (!text.contains(REPLACEMENT)) {
                    corrections.put((String) entry.getKey(), text);
                }
            }
        }
        return corrections;
    }

    /** Modified UTF-8 is CESU-8 with two bytes for NUL. */
    private static String decode(byte[] bytes) {
        String raw = new String(bytes, StandardCharsets.ISO_8859_1).replace("\u00c0\u0080", "\0");
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), CESU_8);
    }
}
