package io.epona.tools.inspect;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.journal.JournalRecordView;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;

/**
 * The describers of effects, by record type. An effect's name and type are those of its generated decoder. These
 * decoders share no interface, so the table wraps them by reflection. Not thread-safe.
 */
final class EffectDescriberTable {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Integer, BiConsumer<JournalRecordView, Map<String, Object>>> describers = new HashMap<>();

    /** @param describer puts the fields of an effect into the map, in the order in which they are shown */
    <D> void add(D decoder, BiConsumer<D, Map<String, Object>> describer) {
        Class<?> type = decoder.getClass();
        try {
            int id = type.getField("TEMPLATE_ID").getInt(null);
            Method wrap = type.getMethod("wrapAndApplyHeader", DirectBuffer.class, int.class, header.getClass());
            names.put(id, type.getSimpleName().replaceFirst("Decoder$", ""));
            describers.put(id, (view, fields) -> {
                wrap(wrap, decoder, view);
                describer.accept(decoder, fields);
            });
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("not a generated decoder: class=" + type.getName(), e);
        }
    }

    private void wrap(Method wrap, Object decoder, JournalRecordView view) {
        try {
            wrap.invoke(decoder, view.buffer(), view.offset(), header);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        }
    }

    /** The names of the effects, by record type. */
    Map<Integer, String> names() {
        return names;
    }

    /** The fields of a record; only its type and size if it has no describer. */
    Map<String, Object> describe(JournalRecordView view) {
        Map<String, Object> fields = new LinkedHashMap<>();
        describers
                .getOrDefault(view.type(), EffectDescriberTable::describeUnknown)
                .accept(view, fields);
        return fields;
    }

    private static void describeUnknown(JournalRecordView view, Map<String, Object> fields) {
        fields.put("recordType", (long) view.type());
        fields.put("length", (long) view.length());
    }

    /** Adds an empty list to the fields, for one field of a repeating group. */
    static List<Long> addList(Map<String, Object> fields, String name) {
        List<Long> values = new ArrayList<>();
        fields.put(name, values);
        return values;
    }
}
