package io.epona.server.text;

import io.epona.logging.InertText;
import io.epona.protocol.row.Row;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats fields as key=value pairs on one line. */
public final class KeyValueFormat {
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\p{Alnum}._:/@+-]+");

    private KeyValueFormat() {}

    /** Nested rows are flattened. */
    public static String of(Row row) {
        return of(row.toMap());
    }

    /** Nested maps are flattened. */
    public static String of(Map<?, ?> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getValue() instanceof Map<?, ?> inner
                        ? of(inner)
                        : InertText.escape(field.getKey().toString()) + "=" + value(field.getValue()))
                .collect(Collectors.joining(" "));
    }

    private static String value(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(KeyValueFormat::value).collect(Collectors.joining(","));
        }
        String text = String.valueOf(value);
        return NEEDS_NO_QUOTES.matcher(text).matches() ? text : JsonWriter.quoted(text);
    }
}
