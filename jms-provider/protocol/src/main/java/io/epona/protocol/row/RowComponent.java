package io.epona.protocol.row;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;

/** One component of a {@link Row}. */
public final class RowComponent {
    private final RecordComponent component;
    private final Field field;
    private final String name;
    private final Column.Omit omit;
    private final boolean isInline;

    RowComponent(RecordComponent component) {
        this.component = component;
        Column column = component.getAnnotation(Column.class);
        name = column == null || column.value().isEmpty() ? component.getName() : column.value();
        omit = column == null ? Column.Omit.NEVER : column.omit();
        isInline = component.isAnnotationPresent(Inline.class);
        try {
            // On JDK 17, calling the accessor instead would generate a class for each column, on the broker's event
            // loop.
            field = component.getDeclaringRecord().getDeclaredField(component.getName());
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("record has no field for its component: column=" + name, e);
        }
        field.setAccessible(true);
    }

    /** Returns the name of the column. */
    public String name() {
        return name;
    }

    /** Returns the declared type. */
    public Class<?> type() {
        return component.getType();
    }

    /** Returns the component's annotation of a type, or null. */
    public <A extends Annotation> A annotation(Class<A> type) {
        return component.getAnnotation(type);
    }

    boolean isInline() {
        return isInline;
    }

    Object valueIn(Row row) {
        try {
            return field.get(row);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read a column: column=" + name, e);
        }
    }

    boolean omits(Object value) {
        return switch (omit) {
            case NEVER -> false;
            case IF_NULL -> value == null;
            case IF_EMPTY ->
                value == null
                        || value.equals(false)
                        || value.equals("")
                        || value instanceof Number number && number.doubleValue() == 0
                        || value instanceof Collection<?> collection && collection.isEmpty()
                        || value instanceof Map<?, ?> map && map.isEmpty();
        };
    }

    /** Converts a received value, or null for a missing column, to the declared type. */
    Object convert(Object value) {
        Class<?> type = type();
        if (value == null) {
            return missingValue();
        } else if (value instanceof Number number && (type == long.class || type == Long.class)) {
            return number.longValue();
        } else if (value instanceof Number number && (type == int.class || type == Integer.class)) {
            return number.intValue();
        } else if (value instanceof Number number && (type == double.class || type == Double.class)) {
            return number.doubleValue();
        } else if (type.isInstance(value) || type == boolean.class && value instanceof Boolean) {
            return value;
        }
        throw new IllegalArgumentException("column has the wrong type: column=" + name + " expected="
                + type.getSimpleName() + " found=" + value.getClass().getSimpleName());
    }

    private Object missingValue() {
        Class<?> type = type();
        if (type == boolean.class) {
            return false;
        } else if (type.isPrimitive()) {
            return convert(0);
        }
        return type == String.class && omit != Column.Omit.IF_NULL ? "" : null;
    }
}
