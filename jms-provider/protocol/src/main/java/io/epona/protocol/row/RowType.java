package io.epona.protocol.row;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The columns of a {@link Row} record, and its conversions to and from a map. It uses reflection, so in a named module
 * the record's package must be open to this one. Thread-safe.
 *
 * @param <R> the record
 */
public final class RowType<R extends Row> {
    private static final ClassValue<RowType<?>> TYPES = new ClassValue<>() {
        @Override
        protected RowType<?> computeValue(Class<?> type) {
            return new RowType<>(type.asSubclass(Row.class));
        }
    };

    private final List<RowComponent> components;
    private final Constructor<R> constructor;

    private RowType(Class<R> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException("a row must be a record: class=" + type.getName());
        }
        components =
                Stream.of(type.getRecordComponents()).map(RowComponent::new).toList();
        try {
            constructor = type.getDeclaredConstructor(
                    components.stream().map(RowComponent::type).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("record has no canonical constructor: class=" + type.getName(), e);
        }
        constructor.setAccessible(true);
    }

    /** Returns the type of a record, which is computed once. */
    @SuppressWarnings("unchecked")
    public static <R extends Row> RowType<R> of(Class<R> type) {
        return (RowType<R>) TYPES.get(type);
    }

    /** Returns the columns in order, with those of inlined rows. An inlined map or interface declares none. */
    public List<RowComponent> columns() {
        List<RowComponent> columns = new ArrayList<>();
        for (RowComponent component : components) {
            if (!component.isInline()) {
                columns.add(component);
            } else if (component.type().isRecord()) {
                columns.addAll(TYPES.get(component.type()).columns());
            }
        }
        return columns;
    }

    /** Returns the names of the {@link #columns}. */
    public List<String> names() {
        return columns().stream().map(RowComponent::name).toList();
    }

    /**
     * Reads a flat row that another version may have written. Unknown columns are ignored. A missing column is 0, false
     * or empty text; it is null for a boxed type and for text that is {@linkplain Column.Omit#IF_NULL omitted if null}.
     *
     * @throws IllegalArgumentException if a value has the wrong type
     */
    public R read(Map<String, ?> values) {
        Object[] arguments = new Object[components.size()];
        for (int i = 0; i < arguments.length; i++) {
            RowComponent component = components.get(i);
            arguments[i] = component.isInline()
                    ? TYPES.get(component.type()).read(values)
                    : component.convert(values.get(component.name()));
        }
        try {
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create a row: class=" + constructor.getName(), e);
        }
    }

    /**
     * Returns the values of the {@link #columns}, with none omitted. All inlined components must be records, and not
     * null.
     */
    public List<Object> values(R row) {
        List<Object> values = new ArrayList<>();
        addValues(row, values);
        return values;
    }

    private void addValues(Row row, List<Object> values) {
        for (RowComponent component : components) {
            Object value = component.valueIn(row);
            if (component.isInline()) {
                TYPES.get(component.type()).addValues((Row) value, values);
            } else {
                values.add(value);
            }
        }
    }

    Map<String, Object> toMap(Row row) {
        Map<String, Object> map = new LinkedHashMap<>();
        putColumns(row, map);
        return map;
    }

    private void putColumns(Row row, Map<String, Object> map) {
        for (RowComponent component : components) {
            Object value = component.valueIn(row);
            if (component.isInline() && value instanceof Row inner) {
                TYPES.get(inner.getClass()).putColumns(inner, map);
                continue;
            }
            value = withoutRows(value);
            if (component.isInline() && value != null) {
                ((Map<?, ?>) value).forEach((name, inner) -> map.put(name.toString(), inner));
            } else if (!component.isInline() && !component.omits(value)) {
                map.put(component.name(), value);
            }
        }
    }

    private static Object withoutRows(Object value) {
        if (value instanceof Row row) {
            return row.toMap();
        } else if (value instanceof List<?> list && list.stream().anyMatch(Row.class::isInstance)) {
            return list.stream().map(RowType::withoutRows).toList();
        } else if (value instanceof Map<?, ?> map && map.values().stream().anyMatch(Row.class::isInstance)) {
            Map<Object, Object> copy = new LinkedHashMap<>();
            map.forEach((key, inner) -> copy.put(key, withoutRows(inner)));
            return copy;
        }
        return value;
    }
}
