package io.epona.broker.message.queue;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Counts the memory of a queue's objects and arrays by reflection, so that tests do not depend on a collector. */
final class ReachableBytes {
    private static final int OBJECT_HEADER_BYTES = 12;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int REFERENCE_BYTES = 4;
    private static final int ALIGNMENT = 8;
    private static final Map<Class<?>, Integer> BYTES =
            Map.of(long.class, 8, int.class, 4, short.class, 2, byte.class, 1, boolean.class, 1);

    private ReachableBytes() {}

    /** Follows arrays, collections and the objects of this package. */
    static long from(Object... roots) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>(List.of(roots));
        long sum = 0;
        while (!open.isEmpty()) {
            Object next = open.remove();
            if (seen.add(next)) {
                sum += visit(next, open) + ALIGNMENT - 1 & -ALIGNMENT;
            }
        }
        return sum;
    }

    private static long visit(Object next, Deque<Object> open) {
        Class<?> type = next.getClass();
        if (next instanceof Object[] references) {
            Arrays.stream(references).filter(Objects::nonNull).forEach(open::add);
        }
        if (type.isArray()) {
            return ARRAY_HEADER_BYTES + bytesOf(type.getComponentType()) * Array.getLength(next);
        } else if (next instanceof Collection<?> collection) {
            open.addAll(collection);
            return (long) REFERENCE_BYTES * collection.size();
        }
        boolean isOwn = type.getPackage() == MessageQueue.class.getPackage() && !type.isHidden();
        return isOwn ? visitFields(next, open) : 0;
    }

    private static long visitFields(Object holder, Deque<Object> open) {
        long sum = OBJECT_HEADER_BYTES;
        for (Field field : holder.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
                sum += bytesOf(field.getType());
                Object value = field.getType().isPrimitive() ? null : valueOf(field, holder);
                if (value != null) {
                    open.add(value);
                }
            }
        }
        return sum;
    }

    private static Object valueOf(Field field, Object holder) {
        try {
            field.setAccessible(true);
            return field.get(holder);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    private static long bytesOf(Class<?> type) {
        return BYTES.getOrDefault(type, REFERENCE_BYTES);
    }
}
