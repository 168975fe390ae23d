package io.epona.protocol.report;

import io.epona.protocol.wire.InspectedDecoder;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A row as a broker has sent it, with the columns of that release; {@link ReportType#read} makes a record of it. The
 * rows of a page share one array of names, since there may be very many. Immutable.
 */
public final class ReceivedRow extends AbstractMap<String, Object> {
    private final String[] names;
    private final Object[] values;

    private ReceivedRow(String[] names, Object[] values) {
        this.names = names;
        this.values = values;
    }

    /** Decodes the rows of a frame. */
    public static List<Map<String, Object>> all(InspectedDecoder frame) {
        InspectedDecoder.ColumnsDecoder columns = frame.columns();
        String[] names = new String[columns.count()];
        Class<?>[] kinds = new Class<?>[names.length];
        for (int i = 0; i < names.length; i++) {
            kinds[i] = kind(columns.next());
            names[i] = columns.name().intern();
        }
        InspectedDecoder.CellsDecoder cells = frame.cells();
        List<Map<String, Object>> rows = new ArrayList<>();
        while (cells.hasNext() && names.length > 0) {
            Object[] values = new Object[names.length];
            for (int i = 0; i < names.length; i++) {
                long number = cells.next().number();
                String text = cells.text();
                values[i] = kinds[i] == String.class ? text : kinds[i] == Boolean.class ? number != 0 : (Object) number;
            }
            rows.add(new ReceivedRow(names, values));
        }
        return rows;
    }

    private static Class<?> kind(InspectedDecoder.ColumnsDecoder column) {
        return switch (column.kind()) {
            case TEXT -> String.class;
            case BOOLEAN -> Boolean.class;
            default -> Long.class;
        };
    }

    @Override
    public Object get(Object name) {
        for (int i = 0; i < names.length; i++) {
            if (names[i].equals(name)) {
                return values[i];
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(Object name) {
        return get(name) != null;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, Object>> iterator() {
                return IntStream.range(0, names.length)
                        .mapToObj(i -> Map.entry(names[i], values[i]))
                        .iterator();
            }

            @Override
            public int size() {
                return names.length;
            }
        };
    }
}
