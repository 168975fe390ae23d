package io.epona.tools.inspect;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the fields of the effect that is being described, in the order in which they are shown. Not thread-safe. */
final class EffectFields {
    private Map<String, Object> values;

    /** Starts an effect, and returns the map that receives its fields. */
    Map<String, Object> start() {
        values = new LinkedHashMap<>();
        return values;
    }

    void put(String name, Object value) {
        values.put(name, value);
    }

    /** Adds an empty list, for one field of a repeating group. */
    List<Long> addList(String name) {
        List<Long> list = new ArrayList<>();
        put(name, list);
        return list;
    }

    /** Ids are random 64-bit values, which many JSON parsers cannot represent as numbers. */
    void putId(String name, long id) {
        put(name, HexFormat.of().toHexDigits(id));
    }

    void putOrigin(long producerId, long sequence) {
        putId("producer", producerId);
        put("sequence", sequence);
    }
}
