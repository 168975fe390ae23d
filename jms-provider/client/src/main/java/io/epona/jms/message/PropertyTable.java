package io.epona.jms.message;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Names and values in the order in which the names were added. The few properties of a usual message take one array,
 * whereas a {@code LinkedHashMap} takes an object for each. Not thread-safe.
 */
final class PropertyTable {
    private static final int INITIAL_SIZE = 6;

    /** Beyond this size, names are looked up in {@link #indexes}. */
    private static final int MAX_SCANNED_SIZE = 16;

    /** A name, its value, the next name, and so on. */
    private Object[] entries = new Object[2 * INITIAL_SIZE];

    private int size;

    /** Null while the table is small. */
    private Map<String, Integer> indexes;

    int size() {
        return size;
    }

    String name(int index) {
        return (String) entries[2 * index];
    }

    Object value(int index) {
        return entries[2 * index + 1];
    }

    boolean contains(String name) {
        return indexOf(name) >= 0;
    }

    /** Null if the name is absent or its value is null. */
    Object get(String name) {
        int index = indexOf(name);
        return index < 0 ? null : value(index);
    }

    /** A name that is present keeps its place. */
    void put(String name, Object value) {
        int index = indexOf(name);
        if (index < 0) {
            index = add(name);
        }
        entries[2 * index + 1] = value;
    }

    /** A copy, in the same order. */
    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < size; i++) {
            map.put(name(i), value(i));
        }
        return map;
    }

    private int add(String name) {
        if (2 * size == entries.length) {
            entries = Arrays.copyOf(entries, 2 * entries.length);
        }
        entries[2 * size] = name;
        if (size == MAX_SCANNED_SIZE) {
            indexes = new HashMap<>();
            for (int i = 0; i < size; i++) {
                indexes.put(name(i), i);
            }
        }
        if (indexes != null) {
            indexes.put(name, size);
        }
        return size++;
    }

    private int indexOf(String name) {
        if (indexes != null) {
            return indexes.getOrDefault(name, -1);
        }
        // A string keeps its hash, and names are mostly constants or shared, so this is faster than equals alone.
        int hash = Objects.hashCode(name);
        for (int i = 0; i < size; i++) {
            if (name(i).hashCode() == hash && name(i).equals(name)) {
                return i;
            }
        }
        return -1;
    }
}
