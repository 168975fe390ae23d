package io.epona.perf.result;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Typed access to a JSON object. The error for a missing or mistyped field names that field. */
public final class JsonFieldReader {
    private final String source;
    private final Map<String, Object> map;

    /** @param source the object's origin, for error messages */
    public JsonFieldReader(String source, Map<String, Object> map) {
        this.source = source;
        this.map = map;
    }

    /** Returns a nested object. */
    @SuppressWarnings("unchecked")
    public JsonFieldReader object(String name) {
        return new JsonFieldReader(source + "." + name, (Map<String, Object>) required(name, Map.class));
    }

    /** Returns an integer field. */
    public long count(String name) {
        return required(name, Number.class).longValue();
    }

    /** Returns a numeric field. */
    public double number(String name) {
        return required(name, Number.class).doubleValue();
    }

    /** Returns a string field. */
    public String text(String name) {
        return required(name, String.class);
    }

    /** Returns a boolean field. */
    public boolean flag(String name) {
        return required(name, Boolean.class);
    }

    /** Returns an array field as strings. */
    public List<String> texts(String name) {
        List<?> list = required(name, List.class);
        return list.stream().map(String::valueOf).toList();
    }

    /** Returns an array field of objects. */
    public List<JsonFieldReader> objects(String name) {
        List<?> list = required(name, List.class);
        return list.stream()
                .map(each -> new JsonFieldReader(source, Collections.singletonMap(name, each)).object(name))
                .toList();
    }

    /** Whether there is such a field, and it is not null. */
    public boolean has(String name) {
        return map.get(name) != null;
    }

    /** Returns the underlying map. */
    public Map<String, Object> map() {
        return map;
    }

    private <T> T required(String name, Class<T> type) {
        Object value = map.get(name);
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException("not a result of this harness: field=" + source + "." + name
                    + " expected=" + type.getSimpleName() + " value=" + value);
        }
        return type.cast(value);
    }
}
