package io.epona.jms.link;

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
 * A report row: values by column name, in column order. All rows share one array of names, since there may be very
 * many. Immutable.
 */
final class MonitoringReportRow extends AbstractMap<String, Object> {
    private final String[] names;
    private final Object[] values;

    private MonitoringReportRow(String[] names, Object[] values) {
        this.names = names;
        this.values = values;
    }

    static List<Map<String, Object>> all(InspectedDecoder frame) {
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
            rows.add(new MonitoringReportRow(names, values));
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
