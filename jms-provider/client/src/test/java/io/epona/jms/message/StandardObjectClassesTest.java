package io.epona.jms.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatException;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds the JDK's methods by reflection, so that it covers those that are newer than the language level. */
class StandardObjectClassesTest {
    private static final Set<String> VIEWS =
            Set.of("reversed", "descendingMap", "descendingSet", "keySet", "values", "entrySet");

    @Test
    void shouldAllowWhatTheFactoryMethodsReturn() throws Exception {
        int count = 0;
        for (Class<?> owner : List.of(Collections.class, List.class, Set.class, Map.class)) {
            for (Method method : owner.getMethods()) {
                if (Modifier.isStatic(method.getModifiers()) && isCollection(method.getReturnType())) {
                    count += callWithEachSample(method);
                }
            }
        }
        assertTrue(count > 100, "count=" + count);
    }

    @Test
    void shouldAllowWhatStreamsReturn() throws Exception {
        for (Object collected : List.of(
                Stream.of("a", null).toList(),
                Stream.of("a").collect(Collectors.toList()),
                Stream.of("a").collect(Collectors.toSet()),
                Stream.of("a").collect(Collectors.toUnmodifiableList()),
                Stream.of("a").collect(Collectors.toUnmodifiableSet()),
                Stream.of("a").collect(Collectors.toUnmodifiableMap(key -> key, String::length)),
                Stream.of("a").collect(Collectors.groupingBy(String::length)),
                Stream.of("a").collect(Collectors.groupingByConcurrent(String::length)))) {
            assertEquals(collected, received(collected));
        }
    }

    @Test
    void shouldAllowTheViewsOfCollections() throws Exception {
        for (Object sample : samples()) {
            assertAllowedWithViews(sample);
        }
        assertAllowedWithViews(new TreeSet<String>(Comparator.nullsFirst(Comparator.naturalOrder())));
    }

    @Test
    void shouldCheckTheElementTypeOfACheckedCollection() throws Exception {
        assertEquals(List.of(), received(Collections.checkedList(new ArrayList<>(), Number.class)));
        MessageFormatException e = assertThrows(
                MessageFormatException.class, () -> received(Collections.checkedList(new ArrayList<>(), URL.class)));
        assertTrue(e.getMessage().contains("class=java.net.URL"), e.getMessage());
    }

    private static boolean isCollection(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    /** The maps include an empty one, which a set from a map needs. */
    private static List<Object> samples() {
        return List.of(
                new ArrayList<>(List.of("a", "b")),
                new LinkedList<>(List.of("a", "b")),
                new CopyOnWriteArrayList<>(List.of("a", "b")),
                new LinkedHashSet<>(List.of("a", "b")),
                new TreeSet<>(List.of("a", "b")),
                new ConcurrentSkipListSet<>(List.of("a", "b")),
                Collections.emptyMap(),
                new LinkedHashMap<>(),
                new TreeMap<>(Map.of("a", "b")),
                new ConcurrentSkipListMap<>(Map.of("a", "b")));
    }

    /** Returns the number of calls. */
    private static int callWithEachSample(Method method) throws Exception {
        int count = 0;
        for (Object sample : samples()) {
            List<Object> arguments = new ArrayList<>();
            for (Class<?> type : method.getParameterTypes()) {
                Stream.of("element" + arguments.size(), String.class, 2, sample)
                        .filter((type == int.class ? Integer.class : type)::isInstance)
                        .findFirst()
                        .ifPresent(arguments::add);
            }
            boolean isRefused =
                    method.getName().endsWith("FromMap") && sample instanceof Map<?, ?> map && !map.isEmpty();
            if (arguments.size() == method.getParameterCount() && !isRefused) {
                assertAllowedWithViews(method.invoke(null, arguments.toArray()));
                count++;
            }
        }
        return count;
    }

    private static void assertAllowedWithViews(Object collection) throws Exception {
        assertAllowed(collection);
        for (Class<?> type : interfacesOf(collection.getClass()).toList()) {
            for (Method method : type.getDeclaredMethods()) {
                if (VIEWS.contains(method.getName()) && method.getParameterCount() == 0) {
                    assertAllowed(method.invoke(collection));
                }
            }
        }
    }

    private static Stream<Class<?>> interfacesOf(Class<?> type) {
        Stream<Class<?>> inherited = Stream.concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(StandardObjectClassesTest::interfacesOf);
        return type.isInterface() ? Stream.concat(Stream.of(type), inherited).distinct() : inherited.distinct();
    }

    private static void assertAllowed(Object collection) throws JMSException {
        EponaObjectMessage message = new EponaObjectMessage();
        try {
            if (collection instanceof Serializable serializable) {
                message.setObject(serializable);
            }
        } catch (MessageFormatException e) {
            // It is a view of something that is not serializable, or it refuses to be written.
            assertTrue(e.getCause() instanceof IOException, e.toString());
        }
        if (message.serializedObject() != null) {
            assertEquals(
                    String.valueOf(message.getObject()),
                    String.valueOf(MessageRoundTrip.received(message).getObject()));
        }
    }

    private static Object received(Object object) throws JMSException {
        EponaObjectMessage message = new EponaObjectMessage();
        message.setObject((Serializable) object);
        return MessageRoundTrip.received(message).getObject();
    }
}
