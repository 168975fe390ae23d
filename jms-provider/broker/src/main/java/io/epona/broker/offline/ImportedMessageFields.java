package io.epona.broker.offline;

import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Type-checked access to the fields of an imported message. Not thread-safe. */
final class ImportedMessageFields {
    private final Map<String, Object> fields;
    private final Set<String> accessed = new HashSet<>();

    /** @param fields strings, longs, booleans, lists, and string-keyed maps of these; null counts as absent */
    ImportedMessageFields(Map<String, Object> fields) {
        this.fields = fields;
    }

    /** The names of the fields that were never read. */
    Set<String> unknown() {
        Set<String> unknown = new TreeSet<>(fields.keySet());
        unknown.removeAll(accessed);
        return unknown;
    }

    boolean has(String name) {
        accessed.add(name);
        return fields.get(name) != null;
    }

    /** @return null if it is absent */
    String text(String name) throws InvalidImportMessageException {
        return get(name, String.class, "text");
    }

    String requiredText(String name) throws InvalidImportMessageException {
        if (!has(name)) {
            throw new InvalidImportMessageException("field is missing: field=" + name);
        }
        return text(name);
    }

    long number(String name, long otherwise) throws InvalidImportMessageException {
        Long number = get(name, Long.class, "a whole number");
        return number == null ? otherwise : number;
    }

    int number(String name, int otherwise, int maximum) throws InvalidImportMessageException {
        long number = number(name, otherwise);
        if (number < 0 || number > maximum) {
            throw new InvalidImportMessageException(
                    "field is out of range: field=" + name + " value=" + number + " range=0.." + maximum);
        }
        return (int) number;
    }

    boolean bool(String name, boolean otherwise) throws InvalidImportMessageException {
        Boolean truth = get(name, Boolean.class, "true or false");
        return truth == null ? otherwise : truth;
    }

    /** @return null if it is absent */
    byte[] bytes(String name) throws InvalidImportMessageException {
        String text = text(name);
        return text == null ? null : decode(name, text);
    }

    static byte[] decode(String name, String text) throws InvalidImportMessageException {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidImportMessageException("field is not Base64: field=" + name + " cause=" + e.getMessage());
        }
    }

    /** @return null if it is absent */
    Map<?, ?> map(String name) throws InvalidImportMessageException {
        return get(name, Map.class, "an object");
    }

    /** @return empty if it is absent */
    List<?> list(String name) throws InvalidImportMessageException {
        List<?> list = get(name, List.class, "an array");
        return list == null ? List.of() : list;
    }

    private <T> T get(String name, Class<T> type, String expected) throws InvalidImportMessageException {
        accessed.add(name);
        Object value = fields.get(name);
        if (value != null && !type.isInstance(value)) {
            throw new InvalidImportMessageException(
                    "field has the wrong type: field=" + name + " expected=" + expected);
        }
        return type.cast(value);
    }
}
