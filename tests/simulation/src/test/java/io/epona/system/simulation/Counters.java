package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.protocol.WrappingCounter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Finds the {@link WrappingCounter}s of a simulated process by reflection, to save billions of steps. */
final class Counters {
    private final List<Object> counters = new ArrayList<>();
    private final Map<Class<?>, List<Field>> fields = new HashMap<>();

    private Counters() {}

    /** Finds the counters in all objects of a class, given by its simple name, that can be reached from the root. */
    static Counters of(String owner, Object root) {
        Counters found = new Counters();
        found.reachableFrom(root).stream()
                .filter(each -> each.getClass().getSimpleName().equals(owner))
                .flatMap(each -> found.childrenOf(each).stream())
                .filter(WrappingCounter.class::isInstance)
                .forEach(found.counters::add);
        assertFalse(found.counters.isEmpty(), "no counter found: owner=" + owner);
        return found;
    }

    /** Finds the object of a class that is closest to the root. */
    static <T> T nearest(Class<T> type, Object root) {
        List<Object> all = new Counters().reachableFrom(root);
        return type.cast(all.stream().filter(type::isInstance).findFirst().orElseThrow());
    }

    /** Searches breadth first. */
    private List<Object> reachableFrom(Object root) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> all = new ArrayList<>(List.of(root));
        for (int i = 0; i < all.size(); i++) {
            for (Object child : childrenOf(all.get(i))) {
                if (child != null && seen.add(child)) {
                    all.add(child);
                }
            }
        }
        return all;
    }

    /** Leaves each counter this many numbers before it wraps. */
    void leave(int count) {
        counters.forEach(counter -> setLast(counter, (Integer) read(counter, "max") - count));
    }

    /** @param last unsigned */
    void setLast(long last) {
        counters.forEach(counter -> setLast(counter, (int) last));
    }

    private static void setLast(Object counter, int last) {
        ((AtomicInteger) read(counter, "last")).set(last);
    }

    private Collection<?> childrenOf(Object parent) {
        if (parent instanceof Object[] array) {
            return Arrays.asList(array);
        } else if (parent instanceof Map<?, ?> map) {
            return map.values();
        } else if (parent instanceof Collection<?> collection) {
            return collection;
        }
        List<Object> children = new ArrayList<>();
        fields.computeIfAbsent(parent.getClass(), Counters::referencesOf)
                .forEach(field -> children.add(read(parent, field)));
        return children;
    }

    private static List<Field> referencesOf(Class<?> type) {
        boolean isOwn =
                type.getName().startsWith("io.epona.") && !type.getName().startsWith("io.epona.shaded.");
        return Arrays.stream(isOwn ? type.getDeclaredFields() : new Field[0])
                .filter(field -> !field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers()))
                .toList();
    }

    private static Object read(Object counter, String name) {
        try {
            return read(counter, WrappingCounter.class.getDeclaredField(name));
        } catch (NoSuchFieldException e) {
            throw new AssertionError(e);
        }
    }

    private static Object read(Object owner, Field field) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }
}
